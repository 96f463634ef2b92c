import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { UnsecuredJWT } from 'jose';
import websocket, { WebSocketServer } from 'ws';
import { Skein } from '../dist/index.js';

const REFUSED = { code: 3_500 };
const tokenOf = (sub) => new UnsecuredJWT({ sub }).encode();

/**
 * A tab and a scripted gateway. `site.user` is who is signed in, and any other user's token has expired. When the
 * gateway receives `{ signIn }`, that user signs in and the connection is lost.
 */
async function open(t, { tellsUser = true, hook = false, label, user = 'zoë' } = {}) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  t.after(() => server.close());
  const items = new Map();
  const storage = {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => items.set(key, value),
    removeItem: (key) => items.delete(key),
  };
  const address = `127.0.0.1:${server.address().port}`;
  const site = { user, tellsUser, items, stored: [], subject: () => site.user };
  server.on('connection', (socket) => {
    const author = site.user;
    const respond = ({ connect, rpc }) => {
      if (connect) {
        return connect.token && connect.token !== tokenOf(site.subject())
          ? { error: { code: 109, message: 'token expired' } }
          : { connect: { client: 'c', skein: site.tellsUser ? { user: author || undefined } : undefined } };
      }
      if (rpc.method !== 'skein.publish') {
        const regions = [{ name: 'eu', health: 'healthy', gateways: [`${address}/eu`] }];
        return { rpc: { data: { region: 'us', regions } } };
      }
      if (rpc.data.data.signIn !== undefined && !site.interrupted) {
        Object.assign(site, { user: rpc.data.data.signIn, interrupted: true }, rpc.data.data.also);
        return socket.terminate();
      }
      return { rpc: { data: { offset: site.stored.push(author), time: 1 } } };
    };
    socket.on('message', (lines) => String(lines).split('\n').map((line) => JSON.parse(line))
      .forEach((command) => socket.send(JSON.stringify({ id: command.id, ...respond(command) }))));
  });
  site.load = (options) => {
    const token = hook ? undefined : async () => tokenOf(site.subject());
    const outbox = label && { storage, user: label };
    const client = new Skein({ gateways: `http://${address}`, websocket, token, outbox, ...options });
    t.after(() => client.close());
    return client;
  };
  return site;
}

for (const [name, setup] of Object.entries({
  'a token': {},
  'a token at a gateway that does not name users': { tellsUser: false },
  'a connect hook': { hook: true },
  'a connect hook after a guest': { hook: true, user: '' },
})) {
  test(`another user from ${name} closes the client`, async (t) => {
    const site = await open(t, setup);
    const client = site.load();

    await assert.rejects(client.publish('a', { signIn: 'carl' }), /user: carl \(expected: (zoë|a guest)\)/);
    assert.deepEqual([client.status.state, site.stored], ['closed', []]);
  });

  test(`the stored outbox outlasts another user from ${name}, and takes none of their messages`, async (t) => {
    const site = await open(t, { ...setup, label: 'account-7' });
    const writer = site.user;
    await assert.rejects(site.load().publish('a', { signIn: 'carl' }), { ...REFUSED, outcomeUnknown: true });
    await assert.rejects(site.load().publish('a', 'by carl'), REFUSED);
    site.user = writer;
    await Promise.all(site.load().pending().map(({ receipt }) => receipt));

    assert.deepEqual(site.stored, [writer]);
  });
}

test('a move to another region does not change the user', async (t) => {
  const site = await open(t, { hook: true });
  const fetch = async () => ({ ok: true, text: async () => (site.user = 'carl') });
  const status = await new Promise((done) => {
    site.load({ region: 'eu', fetch, onStatus: (now) => (now.error || now.region === 'eu') && done(now) });
  });

  assert.equal(status.error?.code, REFUSED.code);
});

test('the first token counts although it never connected', async (t) => {
  const site = await open(t, { user: 'carl' });
  const users = ['zoë'];

  await assert.rejects(site.load({ token: async () => tokenOf(users.pop() ?? 'carl') }).publish('a', 1), REFUSED);
});

test('a page that names its user refuses the first token of another', async (t) => {
  const site = await open(t, { label: 'account-7', user: 'carl' });
  await assert.rejects(site.load({ user: 'zoë' }).publish('a', 1), REFUSED);
  site.user = 'zoë';
  await site.load({ user: 'zoë' }).pending()[0].receipt;

  assert.deepEqual(site.stored, ['zoë']);
});

for (const [label, stored] of [['zoë', ['zoë']], ['shared', ['zoë', 'carl']]]) {
  test(`an empty outbox with the label ${label} serves ${stored.join(' and ')}`, async (t) => {
    const site = await open(t, { label });
    await site.load().publish('a', 1);
    site.user = 'carl';
    await Promise.allSettled([site.load().publish('a', 2)]);

    assert.deepEqual(site.stored, stored);
  });
}

test('messages that have timed out keep nobody out', async (t) => {
  const site = await open(t, { label: 'shared' });
  await assert.rejects(site.load().publish('a', { signIn: 'carl' }), REFUSED);
  const later = Date.now() + 300_000;
  t.mock.method(Date, 'now', () => later);
  await site.load().publish('a', 2);

  assert.deepEqual(site.stored, ['carl']);
});

for (const tellsUser of [true, false]) {
  test(`a user who is not the subject moves to ${tellsUser ? 'an older' : 'a newer'} gateway`, async (t) => {
    const site = Object.assign(await open(t, { tellsUser }), { subject: () => 'id-7' });
    await site.load().publish('a', { signIn: 'zoë', also: { tellsUser: !tellsUser } });

    assert.deepEqual(site.stored, ['zoë']);
  });
}

test('an outbox that an earlier release stored is sent, and closing leaves nothing', async (t) => {
  const site = await open(t, { label: 'account-7' });
  const message = { channel: 'a', data: 1, producer: 'p', sequence: 1, deadlineMs: Date.now() + 300_000 };
  site.items.set('skein.outbox.1:account-7', JSON.stringify([message]));
  const client = site.load();
  await client.pending()[0].receipt;
  client.close();

  assert.deepEqual([site.stored, site.items.size], [['zoë'], 0]);
});
