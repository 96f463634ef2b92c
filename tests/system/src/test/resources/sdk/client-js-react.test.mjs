// The React hooks, in jsdom and in server rendering. Runs against the cluster of ClientJsSystemTest.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { ErrorCode, SkeinError } from '@skein/client';
import {
  useClient, useDirectory, usePins, usePresence, useRoom, useRoomDetails, useRoomList, useStatus, useTotals,
} from '@skein/client/react';
import { JSDOM } from 'jsdom';
import { createElement, StrictMode } from 'react';
import { createRoot, hydrateRoot } from 'react-dom/client';
import { renderToString } from 'react-dom/server';
import { openLink } from './client-js-link.mjs';
import { allow, api, deadGateway, eventually, inTeams, signer } from './client-js-setup.mjs';

let reopen;

/** Every render passes new objects and functions to the hooks. */
function Chat({ own, user, channel, options }) {
  const token = () => signer.connectionToken({ user, allow: { 'teams:*': allow['default:*'] } });
  const created = useClient(options && { ...options, user, token });
  const client = own ?? created;
  const { state } = useStatus(client);
  const { rooms } = useRoomList(client, 'teams');
  const room = useRoom(client, channel, { user, onRoomChange: () => {} });
  ({ reopen } = room);
  const transcript = room.loading ? 'loading' : room.error?.code ?? room.messages.map(({ data }) => data);
  return `${state}; ${rooms.map(({ unread }) => unread)}; ${transcript}`;
}

const chat = (props) => createElement(StrictMode, null, createElement(Chat, props));
const sent = (link, text) => link.frames.join('\n').split('\n').filter((line) => line.includes(text)).length;
/** Each client fetches its own token, and keeps it when it opens a standby on a busy machine. */
const connectedClients = (link) => new Set(link.frames.join('\n').match(/"connect":\{"token":"[^"]+/g)).size;

function openPage(t) {
  const { window } = new JSDOM('<main></main>', { url: 'http://localhost' });
  const complaints = t.mock.method(console, 'error');
  const main = window.document.querySelector('main');
  globalThis.window = window;
  t.after(() => assert.deepEqual(complaints.mock.calls.map((call) => call.arguments), []));
  const shows = (text) => eventually(() => main.textContent === text).catch(() => assert.equal(main.textContent, text));
  return { main, shows, storage: window.sessionStorage };
}

async function create(channel, user, text) {
  await api.rooms.forUser(user).change(channel, { action: 'create' });
  await api.publish(channel, text);
}

test('a server renders the loading state without connecting, and a browser continues from it', async (t) => {
  const link = await openLink(t);
  await create('teams:server', 'ida', 'hello');
  const page = chat({ user: 'ida', channel: 'teams:server', options: link.options });

  const html = renderToString(page);

  assert.deepEqual([html, typeof window], ['connecting; ; loading', 'undefined']);
  assert.equal(typeof createRequire(import.meta.url)('@skein/client/react').useRoom, 'function');
  const { main, shows } = openPage(t);
  main.innerHTML = html;
  const root = hydrateRoot(main, page);
  await shows('connected; 1; hello');
  root.unmount();
  await eventually(() => link.sessions.every(({ readyState, CLOSED }) => readyState === CLOSED));
  assert.equal(connectedClients(link), 1);
});

test('under StrictMode, each subscription starts once and ends with its component', async (t) => {
  const [link, { main, shows }] = [await openLink(t), openPage(t)];
  await create('teams:first', 'jo', 'one');
  await create('teams:second', 'jo', 'two');
  const props = { own: inTeams(t, 'jo', link.options), user: 'jo' };
  const root = createRoot(main);

  root.render(chat({ ...props, channel: 'teams:first' }));
  await shows('connected; 1,1; one');
  await api.publish('teams:first', 'more');
  await shows('connected; 2,1; one,more');
  root.render(chat({ ...props, channel: 'teams:second' }));
  await shows('connected; 2,1; two');
  await api.rooms.change('teams:second', { action: 'remove', user: 'jo' });
  await shows(`connected; 2; ${ErrorCode.notParticipant}`);
  await api.rooms.change('teams:second', { action: 'add', user: 'jo' });
  reopen();
  await shows('connected; 0,2; two');
  await props.own.publish('teams:second', 'back');
  root.unmount();

  await eventually(() => sent(link, '"stop":true') === 1 && sent(link, '"unsubscribe"') >= 2);
  assert.deepEqual([sent(link, '"subscribe"'), sent(link, '"stop":false')], [3, 1]);
});

test('a room whose opening has timed out opens by itself', async (t) => {
  const [own, { main, shows }] = [inTeams(t, 'max'), openPage(t)];
  await create('teams:outage', 'max', 'hello');
  const timeout = new SkeinError(ErrorCode.timeout, 'no response', { temporary: true });
  t.mock.method(own, 'openRoom').mock.mockImplementationOnce(() => Promise.reject(timeout));
  const root = createRoot(main);
  t.after(() => root.unmount());

  root.render(chat({ own, user: 'max', channel: 'teams:outage' }));

  await shows('connected; 1; hello');
});

test('StrictMode keeps the stored outbox, and another user gets another client', async (t) => {
  const [link, { main, shows, storage }] = [await openLink(t), openPage(t)];
  await create('teams:stored', 'kim', 'old');
  const unloaded = inTeams(t, 'kim', { gateways: deadGateway, outbox: { storage, user: 'kim' } });
  unloaded.publish('teams:stored', 'unsent').catch(() => {});
  const as = (user) => chat({ user, channel: 'teams:stored', options: { ...link.options, outbox: { storage, user } } });
  const root = createRoot(main);
  t.after(() => root.unmount());

  root.render(as('kim'));
  await shows('connected; 1; old,unsent');
  root.render(as('lee'));

  await shows(`connected; ; ${ErrorCode.notParticipant}`);
  assert.equal(connectedClients(link), 2);
});

test('a renewed token keeps the client and its messages, and brings its rights', async (t) => {
  const [link, { main, shows }] = [Object.assign(await openLink(t), { down: true }), openPage(t)];
  const clients = new Set();
  function App({ token, label }) {
    const client = useClient({ ...link.options, token });
    clients.add(client);
    return client && label;
  }
  const root = createRoot(main);
  t.after(() => root.unmount());
  async function render(label, user, rights) {
    const token = await signer.connectionToken({ user, id: label, allow: { 'default:*': rights } });
    root.render(createElement(StrictMode, null, createElement(App, { token, label })));
    await shows(label);
    return [...clients].at(-1);
  }

  const client = await render('first', 'oda', ['publish']);
  const receipt = client.publish('renewed', 1);
  assert.equal(await render('renewed', 'oda', ['publish']), client);
  link.down = false;
  await receipt;
  await render('promoted', 'oda', ['publish', 'history']);
  await eventually(() => client.history('renewed').catch(() => false));

  assert.notEqual(await render('other', 'pia', ['publish']), client);
  assert.equal(client.status.state, 'closed');
});

test('the 33rd watch of a user at one gateway is an error, also in the hook', async (t) => {
  const [link, { main, shows }] = [await openLink(t), openPage(t)];
  const device = () => inTeams(t, 'ned', link.options);
  await Promise.all(Array.from({ length: 32 }, () => device().watchRooms('teams').ready));
  const message = "watches of this user's list: 33 (expected: at most 32 on a node)";
  function Sidebar({ client }) {
    const { loading, error } = useRoomList(client, 'teams');
    return `loading: ${loading}; ${error?.message}`;
  }
  const root = createRoot(main);
  t.after(() => root.unmount());

  root.render(createElement(StrictMode, null, createElement(Sidebar, { client: device() })));

  await shows(`loading: false; ${message}`);
  await assert.rejects(device().watchRooms('teams').ready, { code: ErrorCode.tooManyRequests, message });
});

test('pins, settings, totals, the directory and who is online follow a room', async (t) => {
  const [channel, own, { main, shows }] = ['teams:hooks', inTeams(t, 'nia'), openPage(t)];
  await own.rooms.change(channel, { action: 'create', open: true });
  function Panel() {
    return [
      usePins(own, channel).value?.map(({ data }) => data),
      useRoomDetails(own, channel).value?.slowModeMs,
      useTotals(own, 'teams').value?.mentions,
      useDirectory(own, 'teams', { prefix: 'hooks' }).value?.rooms.length,
      usePresence(own, channel).value,
    ].join('; ');
  }
  const root = createRoot(main);
  t.after(() => root.unmount());
  root.render(createElement(StrictMode, null, createElement(Panel)));
  await shows('; 0; 0; 1; nia');

  const { serial } = await api.publish(channel, 'note', { mentions: ['nia'] });
  await api.rooms.change(channel, { action: 'pin', message: serial });
  await api.rooms.change(channel, { action: 'update', slowModeMs: 1_000 });
  await inTeams(t, 'oli').rooms.change(channel, { action: 'join' });
  await inTeams(t, 'oli').openRoom(channel, { user: 'oli' });

  await shows('note; 1000; 1; 1; nia,oli');
});
