import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { RoomList } from '../dist/room-list.js';
import { RoomWatch } from '../dist/room-watch.js';
import { Rooms } from '../dist/rooms.js';

/** Each room is a letter. Earlier letters are more recent. */
const rooms = (letters, unread) =>
  [...letters].map((channel) => ({ room: { channel }, activity: 200 - channel.charCodeAt(0), unread }));

/** A list of two rooms a page, whose pushes and pages arrive in the order that the test chooses. */
async function open(t) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const [sdk, commands, pages] = [new EventEmitter(), [], []];
  const watch = new RoomWatch('chat', new Rooms({ read: () => new Promise((resolve) => pages.push(resolve)) }));
  watch.attach({ sdk, call: async (_, request) => commands.push(request) });
  const list = new RoomList(undefined, watch, { limit: 2 });
  const push = (data) => sdk.emit('message', { data: { skein_rooms: 'chat', id: commands.at(-1).id, ...data } });
  const page = (data) => turn(pages.shift()(data));
  const shown = () => list.snapshot.rooms.map(({ channel, unread }) => channel + (unread || '')).join('');
  await turn(push({ reset: true, rooms: rooms('ab'), next: 'b' }));
  return { list, commands, push, page, pages, shown };
}

test('what the watch has said outranks a page, and waits for the rooms before it', async (t) => {
  const { list, push, page, shown } = await open(t);
  void list.loadMore();
  push({ rooms: rooms('bdz', 1), removed: ['c'] });
  assert.equal(shown(), 'ab1');

  await page({ rooms: rooms('cd'), next: 'd' });
  await page({ rooms: rooms('e'), next: 'e' });

  assert.equal(shown(), 'ab1d1e');
});

test('rooms that replace removed ones come one by one, with a pause for their size', async (t) => {
  const { push, page, pages, shown } = await open(t);
  push({ removed: ['a', 'b'] });

  await page({ rooms: [{ room: { channel: 'c', description: 'x'.repeat(2_000) }, activity: 101 }], next: 'c' });
  await turn(t.mock.timers.tick(900));
  assert.deepEqual([shown(), pages.length], ['c', 0]);

  await turn(t.mock.timers.tick(500));
  await page({ rooms: rooms('d'), next: 'd' });
  assert.equal(shown(), 'cd');
});

test('a page from before a reset and a push of an earlier watch are dropped', async (t) => {
  const { list, push, page, shown } = await open(t);
  void list.loadMore();
  push({ reset: true, rooms: rooms('ab'), next: 'b' });

  push({ id: 0, removed: ['a'] });
  await page({ rooms: rooms('cd') });
  await page({ rooms: rooms('e') });

  assert.equal(shown(), 'abe');
});

test('after a partial page, the list starts again until it is complete', async (t) => {
  const { list, commands, push, page, shown } = await open(t);
  void list.loadMore();
  await page({ rooms: rooms('d'), partial: true });
  assert.deepEqual([shown(), list.snapshot.partial], ['abd', true]);

  await turn(t.mock.timers.runAll());
  push({ reset: true, rooms: rooms('abcd') });

  assert.deepEqual([shown(), list.snapshot.partial, commands.map(({ limit }) => limit)], ['abcd', false, [2, 4]]);
});

test('a partial reset keeps the known rooms, and a complete one does not', async (t) => {
  const { push, shown } = await open(t);

  push({ reset: true, rooms: rooms('b', 1), partial: true });
  assert.equal(shown(), 'ab1');
  push({ reset: true, rooms: rooms('b', 1) });
  assert.equal(shown(), 'b1');
});

test('a temporary error restarts the watch, and any other ends the list', async (t) => {
  const { list, commands, push } = await open(t);

  push({ error: { code: 109 } });
  await turn(t.mock.timers.runAll());
  push({ error: { code: 103 } });

  await assert.rejects(list.loadMore(), { code: 103 });
  await turn(t.mock.timers.runAll());
  assert.deepEqual(commands.map(({ stop }) => stop), [false, false, true]);
});

test('a watch beyond the limit ends its list, but a rate limit only delays it', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const [sdk, commands, errors] = [new EventEmitter(), [], []];
  const watch = new RoomWatch('chat', undefined);
  const rateLimit = Object.assign(new Error('too many reads'), { code: 111, retry_after_ms: 10 });
  watch.attach({ sdk, call: async (_, request) => commands.push(request) === 1 && Promise.reject(rateLimit) });
  const list = new RoomList(undefined, watch, { onError: ({ message }) => errors.push(message) });
  await turn();
  await turn(t.mock.timers.runAll());
  assert.deepEqual([commands.length, errors], [2, []]);

  const error = { code: 111, message: 'too many watches', temporary: true };
  sdk.emit('message', { data: { skein_rooms: 'chat', id: commands.at(-1).id, error } });

  assert.deepEqual(errors, [error.message]);
  await assert.rejects(list.ready, error);
  await turn(t.mock.timers.runAll());
  assert.deepEqual(commands.map(({ stop }) => stop), [false, false, true]);
});
