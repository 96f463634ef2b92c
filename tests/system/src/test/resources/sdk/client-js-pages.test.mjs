// The installed package as pages use it: views that come and go, a failing backend, and the browser's events.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { UnauthorizedError } from '@skein/client';
import { openLink } from './client-js-link.mjs';
import { allow, api, connect, eventually, follow, gateways, signer } from './client-js-setup.mjs';

const serials = (messages) => messages.map(({ serial }) => serial);
const onlySubscribes = () => signer.connectionToken({ user: 'ann', allow: { 'default:*': ['subscribe'] } });
const inRooms = (t) => connect(t, 'ann', {
  token: () => signer.connectionToken({ user: 'ann', allow: { 'rooms:*': allow['default:*'] } }),
});

/** Gives the global object a page's events. */
function asPage(t) {
  const window = new EventTarget();
  const document = Object.assign(new EventTarget(), { visibilityState: 'visible' });
  const members = {
    document,
    addEventListener: window.addEventListener.bind(window),
    removeEventListener: window.removeEventListener.bind(window),
  };
  Object.assign(globalThis, members);
  t.after(() => Object.keys(members).forEach((name) => delete globalThis[name]));
  return { window, document };
}

const FAILURES = {
  'an error page': () => '<h1>502 Bad Gateway</h1>',
  'an empty body': () => '',
  'an object': () => ({ error: 'unavailable' }),
  'an error with a code': () => Promise.reject(Object.assign(new Error('unavailable'), { code: 503 })),
};
for (const [name, fail] of Object.entries(FAILURES)) {
  test(`${name} from the token endpoint is fetched again`, async (t) => {
    const channel = `$failing.${name.length}${name.at(-1)}`;
    const failOnce = (sign, calls = 0) => async () => (calls++ === 0 ? fail() : sign());
    const ann = connect(t, 'ann', { token: failOnce(() => signer.connectionToken({ user: 'ann', allow })) });
    await follow(ann, channel, { token: failOnce(() => signer.subscriptionToken({ user: 'ann', channel })) });

    assert.equal((await ann.publish(channel, 1)).serial, 1);
  });
}

test('an error page at a refresh does not close the client', async (t) => {
  let calls = 0;
  const sign = () => signer.connectionToken({ user: 'ann', ttlSeconds: 3, allow });
  const token = async () => (++calls === 2 ? '<h1>502</h1>' : sign());
  const ann = connect(t, 'ann', { token });
  await eventually(() => calls > 2 || ann.status.state === 'closed');

  await ann.publish('refreshed', 1);
});

test('a send and a read wait for a subscription token that is late', async (t) => {
  const link = await openLink(t);
  const channel = '$late';
  const ann = connect(t, 'ann', { ...link.options, token: onlySubscribes });
  const sign = (ttlSeconds) =>
    signer.subscriptionToken({ user: 'ann', channel, ttlSeconds, allow: ['publish', 'history'] });
  let [calls, denied] = [0, false];
  const token = () => (calls++ === 0 ? sign(3) : eventually(() => denied).then(() => sign(600)));
  await follow(ann, channel, { token });
  link.sessions.at(-1).on('message', (frame) => (denied ||= String(frame).includes('"code":103')));

  await eventually(() => Promise.all([ann.publish(channel, 1), ann.history(channel)]).then(() => denied));
});

test('a denial under a valid subscription token is final', async (t) => {
  const channel = '$read-only';
  const ann = connect(t, 'ann', { token: onlySubscribes });
  await follow(ann, channel, { token: () => signer.subscriptionToken({ user: 'ann', channel }) });

  await assert.rejects(ann.publish(channel, 1), { code: 103 });
});

for (const event of ['online', 'pageshow']) {
  test(`the client connects at ${event}, without its backoff`, async (t) => {
    const { window } = asPage(t);
    const link = Object.assign(await openLink(t), { down: true });
    let failed;
    const ann = connect(t, 'ann', { ...link.options, token: await signer.connectionToken({ user: 'ann', allow }),
      onStatus: () => failed() });
    await new Promise((resolve) => (failed = resolve));
    // The failed attempt ends in a timer of its own.
    await new Promise((resolve) => setTimeout(resolve));
    const attempts = link.sessions.length;
    link.down = false;
    window.dispatchEvent(new Event(event));

    assert.equal(link.sessions.length, attempts + 1);
    await ann.publish('woken', 1);
  });
}

test('a hidden page sends no pings and probes no regions until it is shown', async (t) => {
  const { document } = asPage(t);
  document.visibilityState = 'hidden';
  const link = await openLink(t);
  const hidden = connect(t, 'ann', { ...link.options, heartbeatMs: 100 });
  const messages = await follow(hidden, 'hidden');
  link.frames = [];
  for (let i = 0; i < 30; i++) {
    await api.publish('hidden', i);
  }
  await eventually(() => messages.length === 30);
  assert.deepEqual([link.frames.filter((frame) => frame !== '{}'), link.probes], [[], 0]);

  document.visibilityState = 'visible';
  document.dispatchEvent(new Event('visibilitychange'));
  await eventually(() => link.probes > 0 && link.frames.some((frame) => frame.includes('skein.ping')));
});

test('a subscription without a position gets none of the backlog that another one reads', async (t) => {
  const ann = connect(t, 'ann');
  const { epoch } = await ann.publish('replayed', 'old');
  const after = { epoch, serial: 0 };
  const [all, latest] = await Promise.all([follow(ann, 'replayed', { after }), follow(ann, 'replayed')]);
  await ann.publish('replayed', 'new');
  await eventually(() => all.length === 2);

  assert.deepEqual(latest.map(({ data }) => data), ['new']);
});

test('subscriptions to one channel have their own positions', async (t) => {
  const ann = connect(t, 'ann');
  const { epoch } = await ann.publish('shared', 1);
  const [first, resets] = [[], []];
  const leaving = ann.subscribe('shared', { onMessage: (message) => first.push(message) });
  await leaving.started;
  await ann.publish('shared', 2);
  await eventually(() => first.length === 1);
  const [earlier, foreign] = await Promise.all([
    follow(ann, 'shared', { after: { epoch, serial: 0 }, onReset: assert.fail }),
    follow(ann, 'shared', { after: { epoch: 'other', serial: 1 }, onReset: (position) => resets.push(position) }),
  ]);
  await ann.publish('shared', 3);
  await eventually(() => first.length === 2);
  leaving.close();
  await ann.publish('shared', 4);
  await eventually(() => earlier.length === 4);

  assert.deepEqual([serials(first), serials(earlier), resets.length], [[2, 3], [1, 2, 3, 4], 1]);
  assert.deepEqual(serials(foreign), [1, 2, 3, 4].slice(resets[0].serial));
});

test('a second subscription gets what was published while it waited for its token', async (t) => {
  const ann = connect(t, 'ann');
  const first = await follow(ann, 'awaited');
  const second = [];
  const token = async () => {
    await eventually(() => first.length === 1);
    return signer.subscriptionToken({ user: 'ann', channel: 'awaited', allow: ['publish'] });
  };
  ann.subscribe('awaited', { token, onMessage: ({ data }) => second.push(data) });
  await ann.publish('awaited', 'own');

  await eventually(() => second.length === 1);
  assert.deepEqual([first.length, second], [1, ['own']]);
});

test('a second subscription gets what was published while the first one resumed', async (t) => {
  const ann = connect(t, 'ann');
  await ann.publish('resumed.warm', 0);
  const received = await Promise.all(Array.from({ length: 12 }, async (_, i) => {
    const { epoch, serial } = await ann.publish(`resumed.${i}`, 'old');
    const second = [];
    ann.subscribe(`resumed.${i}`, { after: { epoch, serial }, onMessage: () => undefined });
    ann.subscribe(`resumed.${i}`, { onMessage: ({ data }) => second.push(data) });
    await ann.publish(`resumed.${i}`, 'own');
    await eventually(() => second.length > 0);
    return second;
  }));

  assert.deepEqual(received, Array(12).fill(['own']));
});

test('the token function of one subscription does not stop another of its channel', async (t) => {
  const ann = connect(t, 'ann');
  const messages = await follow(ann, 'undisturbed');
  const subscribe = (token) => ann.subscribe('undisturbed', { token, onMessage: () => undefined });
  let calls = 0;
  const failing = subscribe(() => Promise.reject(new Error(`HTTP 502, call ${++calls}`)));
  await eventually(() => calls > 1);
  await ann.publish('undisturbed', 1);
  failing.close();
  await assert.rejects(subscribe(() => Promise.reject(new UnauthorizedError(''))).started, { code: 103 });
  await ann.publish('undisturbed', 2);

  await eventually(() => messages.length === 2);
});

for (const [name, fail] of Object.entries(FAILURES)) {
  test(`${name} in place of the first subscriber's token does not hold up the second`, async (t) => {
    const ann = connect(t, 'ann');
    const channel = `second.${name.length}${name.at(-1)}`;
    ann.subscribe(channel, { token: async () => fail(), onMessage: () => undefined });
    const messages = await follow(ann, channel);
    await api.publish(channel, 1);

    await eventually(() => messages.length === 1);
  });
}

test('a subscriber that leaves does not undo an unsubscribe that is on its way', async (t) => {
  const link = await openLink(t);
  const channel = '$banned';
  const ann = connect(t, 'banned', link.options);
  let [banned, error] = [false];
  const token = async () =>
    (banned ? Promise.reject(new UnauthorizedError('')) : signer.subscriptionToken({ user: 'banned', channel }));
  await follow(ann, channel, { token, onError: (each) => (error = each) });
  const second = ann.subscribe(channel, { token, onMessage: () => undefined });
  await second.started;

  link.sessions.at(-1).pause();
  banned = true;
  await api.call('unsubscribe', { user: 'banned', channel });
  second.close();
  link.sessions.at(-1).resume();

  await eventually(() => error);
});

test('a subscription keeps its token when another closes while the token endpoint is down', async (t) => {
  const channel = '$outage';
  const ann = connect(t, 'ann', { token: onlySubscribes });
  let down = false;
  const token = () => (down ? Promise.reject(new Error('down')) : signer.subscriptionToken({ user: 'ann', channel }));
  const messages = await follow(ann, channel, { token });
  const second = ann.subscribe(channel, { token, onMessage: () => undefined });
  await second.started;
  down = true;
  second.close();
  ann.subscribe(channel, { token, onMessage: () => undefined });
  await api.publish(channel, 1);

  await eventually(() => messages.length === 1);
  await assert.rejects(ann.publish(channel, 2), { code: 103 });
});

test('a subscription without a token outlasts a failed renewal of the token that it relies on', async (t) => {
  const channel = '$rider';
  const ann = connect(t, 'ann');
  let calls = 0;
  const sign = () => signer.subscriptionToken({ user: 'ann', channel, ttlSeconds: calls === 1 ? 3 : 600 });
  await follow(ann, channel, { token: async () => ([2, 3, 4].includes(++calls) ? '<h1>502</h1>' : sign()) });
  const messages = await follow(ann, channel);
  await eventually(() => calls > 4);
  await api.publish(channel, 1);

  await eventually(() => messages.length === 1);
});

test('a later subscription brings the rights of its own token', async (t) => {
  const channel = '$rights';
  const ann = connect(t, 'ann', { token: onlySubscribes });
  const token = (rights) => () => signer.subscriptionToken({ user: 'ann', channel, allow: rights });
  const first = await follow(ann, channel, { token: token([]) });
  const second = ann.subscribe(channel, { token: token(['publish']), onMessage: () => undefined });
  await second.started;
  await ann.publish(channel, 1);
  second.close();
  await api.publish(channel, 2);

  await eventually(() => first.length === 2);
});

test('a view that mounts, unmounts and mounts again has a working room', async (t) => {
  const ann = inRooms(t);
  const unmounted = new AbortController();
  const cancelled = ann.openRoom('rooms:mounted', { user: 'ann', signal: unmounted.signal, onUpdate: assert.fail });
  unmounted.abort();
  await assert.rejects(cancelled, { code: 4 });
  const [closed, room] = await Promise.all([1, 2].map(() => ann.openRoom('rooms:mounted', { user: 'ann' })));
  closed.close();
  await room.send('hello');

  await eventually(() => room.messages.length === 1);
  assert.equal(closed.messages.length, 0);
});

test('a bounded room drops its oldest messages, and loads them again', async (t) => {
  const room = await inRooms(t).openRoom('rooms:bounded', { user: 'ann', messagesMax: 3, limit: 2 });
  await Promise.all([1, 2, 3, 4, 5, 6].map((data) => room.send(data)));
  await eventually(() => room.messages.at(-1)?.serial === 6);
  assert.deepEqual(serials(room.messages), [4, 5, 6]);

  await room.loadOlder();
  assert.deepEqual(serials(room.messages), [2, 3, 4, 5, 6]);
  await room.send(7);
  await eventually(() => room.messages.at(-1).serial === 7);
  assert.deepEqual(serials(room.messages), [3, 4, 5, 6, 7]);
});

test('a room builds its list only when that is read', async (t) => {
  let updates = 0;
  const room = await inRooms(t).openRoom('rooms:flat', { user: 'ann', onUpdate: () => updates++ });
  const reads = t.mock.getter(Object.getPrototypeOf(room), 'messages');
  await room.send(1);
  await eventually(() => updates === 1);

  assert.equal(reads.mock.callCount(), 0);
});

test('it loads from CommonJS, and runs without what React Native and jsdom lack', async () => {
  const script = `
    const websocket = require('ws');
    require('@skein/client/server');
    new Response('');
    delete AbortSignal.prototype.throwIfAborted, delete AbortSignal.timeout, delete AbortSignal.any;
    for (const name of ['crypto', 'TextEncoder', 'TextDecoder', 'structuredClone']) delete globalThis[name];
    const { Skein } = require('@skein/client');
    const client = new Skein({ gateways: process.argv[1], token: process.argv[2], websocket, publishTimeoutMs: 60000 });
    client.publish('old-runtime', 'é').then(({ serial }) => process.exit(console.log(serial)));
    client.pending();`;
  const flags = ['--no-experimental-require-module'].filter((flag) => process.allowedNodeEnvironmentFlags.has(flag));
  const token = await signer.connectionToken({ user: 'ann', allow });

  assert.equal(execFileSync(process.execPath, [...flags, '-e', script, gateways[0], token]).toString().trim(), '1');
});
