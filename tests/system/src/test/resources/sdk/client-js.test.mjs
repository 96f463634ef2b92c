// Tests the installed package against the cluster of ClientJsSystemTest.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { UnauthorizedError } from '@skein/client';
import { SkeinApi, verifyWebhook } from '@skein/client/server';
import {
  allow, api, apiKey, connect, eventually, follow, gateways, signer, webhookPort, webhookSecret,
} from './client-js-setup.mjs';

async function settled(t, user, region) {
  const client = connect(t, user, { region });
  await eventually(() => client.status.region === region);
  return client;
}

/** False after a temporary error: a busy gateway may not respond in time, and `call` does not retry. */
async function disconnect(user) {
  try {
    await api.call('disconnect', { user, disconnect: { code: 3011, reason: 'test' } });
    return true;
  } catch (failure) {
    if (!failure.temporary) {
      throw failure;
    }
    return false;
  }
}

test('a message has its author, time and key, and typing is not stored', async (t) => {
  const [ann, bob] = await Promise.all([settled(t, 'ann', 'us'), settled(t, 'bob', 'eu')]);
  const seen = await follow(bob, 'hall');
  assert.ok(await ann.publishEphemeral('hall', 'typing'));
  const receipt = await ann.publish('hall', { text: 'grüße\n🎈' });
  await api.publish('hall', null, { key: 'topic', tags: { by: 'api' } });
  await eventually(() => seen.length === 3);

  assert.deepEqual(seen.map(({ serial, ephemeral }) => [serial, ephemeral]), [[0, true], [1, false], [2, false]]);
  assert.deepEqual([seen[1].author.user, seen[1].author.info, seen[1].time], ['ann', { name: 'ANN' }, receipt.time]);
  assert.deepEqual([seen[2].key, seen[2].tags, seen[2].author], ['topic', { by: 'api' }, undefined]);
  assert.deepEqual((await bob.history('hall')).messages, seen.slice(1));
  assert.deepEqual((await api.history('hall')).messages, seen.slice(1));
  await eventually(async () => (await ann.presence('hall')).some(({ user }) => user === 'bob'));
});

test('a payload that is not JSON arrives in base64, as in a page', async (t) => {
  const ann = connect(t, 'ann');
  const seen = await follow(ann, 'text');
  await api.call('publish', { channel: 'text', b64data: btoa('hello') });
  await api.publish('text', 'later');
  await eventually(() => seen.length === 2);

  assert.deepEqual(seen.map(({ data, base64 }) => [data, base64]), [[null, btoa('hello')], ['later', undefined]]);
  assert.deepEqual((await ann.history('text')).messages, seen);
});

test('a local page has the own writes, and leads to the older pages', async (t) => {
  const ann = await settled(t, 'ann', 'ap');
  for (let i = 1; i <= 5; i++) {
    await ann.publish('pages', i);
    assert.equal((await ann.history('pages', { limit: 1 })).messages[0].data, i);
  }
  const newer = await ann.history('pages', { limit: 3 });
  const older = await ann.history('pages', { limit: 3, before: newer.before });

  assert.deepEqual([...older.messages, ...newer.messages].map(({ data }) => data), [1, 2, 3, 4, 5]);
  assert.equal(older.before, undefined);
});

test('a thousand rooms resume after a disconnect', async (t) => {
  const cat = await settled(t, 'cat', 'us');
  const channels = Array.from({ length: 1_000 }, (_, i) => `room.${i}`);
  const rooms = await Promise.all(channels.map((channel) => follow(cat, channel)));
  const receipts = channels.map((channel) => cat.publish(channel, channel));
  await eventually(() => disconnect('cat'));
  await Promise.all(receipts);
  await eventually(() => rooms.every((messages) => messages.length > 0));

  assert.deepEqual(rooms.flat().map(({ data }) => data), channels);
});

test('a private channel needs its token, and requests wait for it', async (t) => {
  const [ann, bob] = [connect(t, 'ann'), await settled(t, 'bob', 'us')];
  const token = () => signer.subscriptionToken({ user: 'ann', channel: '$club' });
  const [, receipt] = await Promise.all([follow(ann, '$club', { token }), ann.publish('$club', 1)]);

  assert.equal(receipt.serial, 1);
  await assert.rejects(follow(bob, '$club'), { code: 103 });
  await assert.rejects(bob.publish('$club', 2), { code: 103 });
});

test('a subscription says when it cannot resume', async (t) => {
  const resets = [];
  const end = await api.publish('reset', 1);
  await follow(connect(t, 'ann'), 'reset', { after: { epoch: 'other', serial: 1 }, onReset: (at) => resets.push(at) });

  assert.deepEqual(resets, [end]);
});

test('the backend deletes a message, and lets another expire', async () => {
  const { serial, epoch } = await api.publish('deleted', 'secret');
  await api.publish('deleted', 'brief', { ttlMs: 1 });

  assert.equal(await api.delete('deleted', serial, { epoch, notice: { deleted: serial } }), true);
  assert.equal(await api.delete('deleted', serial), false);
  assert.deepEqual((await api.history('deleted')).messages.map(({ data }) => data), [{ deleted: 1 }]);
  await assert.rejects(api.delete('deleted', 9), /serial: 9 \(expected: at most 3/);
});

test('an expired token is replaced, and a revoked one closes the client', async (t) => {
  const past = Date.now() - 7_200_000;
  const clock = t.mock.method(Date, 'now', () => past);
  const tokens = [signer.connectionToken({ user: 'eve', allow })];
  clock.mock.restore();
  const token = () => tokens.pop() ?? signer.connectionToken({ user: 'eve', id: 't1', allow });
  const eve = connect(t, 'eve', { token });
  await eve.publish('eve', 1);
  await api.revokeToken('t1');

  await eventually(() => eve.status.state === 'closed');
  await assert.rejects(eve.publish('eve', 2), { name: 'SkeinError', outcomeUnknown: false });
});

test('another user is refused at a refresh and a page load, and the outbox waits for its writer', async (t) => {
  const items = new Map();
  const storage = {
    getItem: (name) => items.get(name) ?? null,
    setItem: (name, value) => items.set(name, value),
    removeItem: (name) => items.delete(name),
  };
  const [outbox, channel] = [{ storage, user: 'account-7' }, 'drafts'];
  const users = ['fay'];
  const token = () => signer.connectionToken({ user: users.pop() ?? 'gus', ttlSeconds: 3, allow });
  const fay = connect(t, 'fay', { outbox, token });
  // A message waits for its channel's subscription, and this one never starts.
  fay.subscribe(channel, { onMessage: assert.fail, token: () => Promise.reject(new Error('unavailable')) });
  await assert.rejects(fay.publish(channel, 'draft'), { code: 3_500 });
  await assert.rejects(connect(t, 'gus', { outbox }).pending()[0].receipt, /user: gus \(expected: fay\)/);
  await connect(t, 'fay', { outbox }).pending()[0].receipt;

  const { messages } = await api.history(channel);
  assert.deepEqual(messages.map(({ author, data }) => [author.user, data]), [['fay', 'draft']]);
});

test('bad input is refused clearly', async (t) => {
  const ann = connect(t, 'ann');
  await assert.rejects(ann.publish('hall', undefined), /data: undefined \(expected: a JSON value\)/);
  await assert.rejects(ann.publish('hall', 'x'.repeat(70_000)), /data: 70002 bytes/);
  await assert.rejects(ann.history('hall', { limit: 301 }), /limit: 301/);
  await assert.rejects(connect(t, 'ann', { token: 'wrong' }).publish('hall', 1), { code: 3_500 });
  const loggedOut = () => Promise.reject(new UnauthorizedError('logged out'));
  await assert.rejects(connect(t, 'ann', { token: loggedOut }).publish('hall', 1), { code: 101 });
  await assert.rejects(new SkeinApi({ gateways, apiKey: 'wrong' }).publish('hall', 1), { code: 101 });
});

test('a trace context is stored with its message', async (t) => {
  const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
  const ann = connect(t, 'ann');
  await ann.publish('traced', 1, { traceparent });

  const { messages } = await ann.history('traced');
  assert.equal(messages[0].tags.traceparent, traceparent);
});

test('a webhook is verified and names the author', async (t) => {
  const server = createServer().listen(webhookPort, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  const [[request, response]] = await Promise.all([once(server, 'request'), connect(t, 'ann').publish('hooked', 'é')]);
  const body = await buffer(request);
  response.end();

  const [{ text, author }] = verifyWebhook(webhookSecret, request.headers, body).messages;
  assert.deepEqual([text, author.user, author.info], ['"é"', 'ann', '{"name":"ANN"}']);
  assert.throws(() => verifyWebhook(webhookSecret, request.headers, `${body} `), { code: 101 });
});

const inRooms = (t, user, region) => connect(t, user, {
  region, token: () => signer.connectionToken({ user, allow: { 'rooms:*': allow['default:*'] } }),
});

test('a refused change does not disturb the messages behind it', async (t) => {
  const [ann, bob] = [inRooms(t, 'ann', 'us'), inRooms(t, 'bob', 'eu')];
  const { serial } = await ann.publish('rooms:a', 'a');
  const room = await bob.openRoom('rooms:a', { user: 'bob' });

  const outcomes = await Promise.allSettled([
    room.edit(serial, 'mine'), room.react(serial, '+'), room.react(99, '+'), room.react(serial, '+'), room.send('b'),
    room.edit(3, 'c', { expectedVersion: 2 }), room.append(3, 'd', { expectedVersion: 3 }),
  ]);
  // A marker has a queue of its own, so it could have overtaken those.
  await room.markRead(serial);

  const results = outcomes.map(({ value, reason }) => value?.serial ?? reason?.code);
  assert.deepEqual(results, [193, 2, 192, 2, 3, 194, 4]);
  assert.equal(room.read, serial);
  await eventually(() => room.messages.at(-1).version === 4);
  assert.deepEqual(room.messages, (await api.foldedHistory('rooms:a', { user: 'bob' })).messages);
  assert.deepEqual((await bob.unread(['rooms:a', 'rooms:none'])).map(({ read }) => read), [1, 0]);
  assert.equal((await api.unread('ann', ['rooms:a']))[0].count, 1);
});

test('a late reader gets the text so far, then the rest, also in a page that it loads later', async (t) => {
  const { serial: target } = await api.publish('rooms:b', 0, { user: 'bot' });
  await api.publish('rooms:b', 'newer');
  const ann = inRooms(t, 'ann', 'eu');
  let opening;
  let sent = 0;
  let loaded = false;
  for (let left = 10; left > 0; left -= loaded ? 1 : 0) {
    await api.change('rooms:b', { kind: 'append', target }, { data: ++sent, user: 'bot' });
    opening ??= ann.openRoom('rooms:b', { user: 'ann', limit: 1 })
      .then((room) => room.loadOlder().then(() => room)).finally(() => (loaded = true));
  }
  const room = await opening;

  await eventually(() => room.messages[0].appends.at(-1) === sent);
  assert.deepEqual(room.messages[0].appends, Array.from({ length: sent }, (_, i) => i + 1));
});

test('erasing a user takes their messages out of an open room', async (t) => {
  await api.publish('rooms:c', 'gone', { user: 'zoe' });
  const room = await inRooms(t, 'ann', 'us').openRoom('rooms:c', { user: 'ann' });
  await eventually(() => room.messages.length === 1);

  let last = (await api.eraseUser('zoe').next()).value;
  for await (last of api.eraseUser('zoe', last.cursor));

  assert.match(last.notReached.join(), /backups/);
  await eventually(() => room.messages.length === 0);
});
