// Rooms with participants, and live room lists. Runs against the cluster of ClientJsSystemTest.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { ErrorCode } from '@skein/client';
import { openLink } from './client-js-link.mjs';
import { api, eventually, inTeams } from './client-js-setup.mjs';

const names = ({ participants }) => participants.map(({ user }) => user);
const watchCommands = (link) => link.frames.join('\n').split('\n').filter((line) => line.includes('watch_rooms'));

async function create(channel, owner, ...members) {
  await api.rooms.forUser(owner).change(channel, { action: 'create' });
  await Promise.all(members.map((user) => api.rooms.change(channel, { action: 'add', user })));
}

async function equalsServer(list, user, limit) {
  let [shown, stored] = [];
  const visible = (rooms) => rooms.map(({ channel, unread, lastMessage }) => [channel, unread, lastMessage?.data]);
  await eventually(async () => {
    const { rooms, next } = await api.rooms.forUser(user).list('teams', { limit: 100, consistent: true });
    shown = [visible(list.snapshot.rooms), list.snapshot.hasMore];
    stored = [visible(rooms.slice(0, limit)), rooms.length > limit || next !== undefined];
    // A full last page may still have a cursor.
    return isDeepStrictEqual(shown, stored) || (rooms.length === limit && isDeepStrictEqual(shown[0], stored[0]));
  }).catch(() => assert.deepEqual(shown, stored));
}

for (const everyChange of [false, true]) {
  test(`a room reports its changes and closes at the user's removal (everyChange: ${everyChange})`, async (t) => {
    const channel = `teams:removal-${everyChange}`;
    const [ann, bob] = [inTeams(t, 'ann'), inTeams(t, 'bob', { region: 'ap' })];
    await ann.rooms.change(channel, { action: 'create', hideHistory: true, description: { name: 'A' } });
    await ann.publish(channel, 'secret');
    await assert.rejects(bob.openRoom(channel, { user: 'bob' }), { code: ErrorCode.notParticipant });
    await ann.rooms.change(channel, { action: 'add', user: 'bob' });
    const [updates, errors] = [[], []];
    const listeners = { onRoomChange: (update) => updates.push(update), onError: ({ code }) => errors.push(code) };
    const room = await bob.openRoom(channel, { user: 'bob', everyChange, ...listeners });
    const events = () => updates.flatMap((update) => update.events).map(({ serial: _, ...event }) => event);
    await eventually(() => updates.some(({ incomplete }) => incomplete));

    const changes = [{ action: 'update', hideHistory: false }, { action: 'mute', user: 'bob', muteMs: 3_600_000 }];
    await Promise.all([...changes.map((change) => ann.rooms.change(channel, change)), ann.publish(channel, 'hello')]);
    await assert.rejects(room.send('muted'), { code: ErrorCode.muted, outcomeUnknown: false });
    await eventually(() => events().length >= 2 && room.messages.length > 0);
    assert.equal((await bob.rooms.describe(channel)).own.first, 3);
    await ann.rooms.change(channel, { action: 'remove', user: 'bob' });
    await ann.publish(channel, 'after');

    await eventually(() => errors.length > 0);
    const late = await Promise.allSettled([room.send(1), room.send(2), room.markRead()]);
    assert.deepEqual(late.map(({ reason }) => reason.code), Array(3).fill(ErrorCode.notParticipant));
    assert.deepEqual([errors, bob.pending()], [[ErrorCode.notParticipant], []]);
    assert.deepEqual(room.messages.map(({ data }) => data), ['hello']);
    const beforeRemoval = events().filter(({ action }) => action !== 'remove');
    assert.deepEqual(beforeRemoval, changes.map((c) => ({ ...c, author: 'ann' })));
  });
}

test('a user who was removed while offline learns it at the reconnect', async (t) => {
  const [link, errors] = [await openLink(t), []];
  await create('teams:offline', 'ann', 'bob');
  const bob = inTeams(t, 'bob', link.options);
  const room = await bob.openRoom('teams:offline', { user: 'bob', onError: ({ code }) => errors.push(code) });
  await room.send('in time');
  link.down = true;
  link.cut();
  const unsent = assert.rejects(room.send('too late'), { code: ErrorCode.notParticipant });

  await api.rooms.change('teams:offline', { action: 'ban', user: 'bob' });
  link.down = false;

  await unsent;
  await eventually(() => errors.length > 0);
  assert.deepEqual([errors, bob.pending()], [[ErrorCode.notParticipant], []]);
});

test('refused and needless room changes do not hold up those behind them', async (t) => {
  // A move to another region would leave the outcome of those behind a refused change unknown.
  const ann = inTeams(t, 'ann', { region: 'us' });
  const change = (action, more) => ann.rooms.change('teams:order', { action, ...more });

  const outcomes = await Promise.allSettled([
    change('create'), change('add', { user: 'bob' }), change('add', { user: 'bob' }), ann.publish('teams:order', 1),
    change('set_role', { user: 'cy', role: 'owner' }), change('forget', { user: 'bob' }),
    change('update', { hide: true }), change('mute', { user: 'bob' }), change('kick'), ann.publish('teams:order', 2),
  ]);

  assert.deepEqual(outcomes.map(({ value, reason }) => value?.serial ?? reason.code),
    [1, 2, 2, 3, ErrorCode.roomConflict, ErrorCode.permissionDenied, 107, 107, 107, 4]);
});

test('a room change survives a reload, and a repeated one does not undo a later one', async (t) => {
  const [link, items, channel] = [await openLink(t), new Map(), 'teams:reload'];
  const outbox = (stored) => ({
    user: 'ann',
    storage: { getItem: (key) => stored.get(key) ?? null, setItem: (...item) => stored.set(...item), removeItem() {} },
  });
  await create(channel, 'ann');
  link.down = true;
  const change = { action: 'add', user: 'bob' };
  inTeams(t, 'ann', { ...link.options, outbox: outbox(items) }).rooms.change(channel, change).catch(() => {});
  const reload = () => inTeams(t, 'ann', { outbox: outbox(new Map(items)) }).pending()[0];

  const { serial } = await reload().receipt;
  await api.rooms.change(channel, { action: 'remove', user: 'bob' });
  const again = reload();

  assert.deepEqual([again.change.room, (await again.receipt).serial], [change, serial]);
  assert.deepEqual(names(await api.rooms.participants(channel)), ['ann']);
});

test('clients and backends read the same rooms, participants and reactions', async (t) => {
  const [channel, ann, bob] = ['teams:reads', inTeams(t, 'ann'), inTeams(t, 'bob', { region: 'eu' })];
  await create(channel, 'ann', 'bob', 'cy', 'dan');
  const { serial: target } = await ann.publish(channel, 'hello');
  await bob.change(channel, { kind: 'read', target });
  for (const client of [bob, ann]) {
    await client.change(channel, { kind: 'react', target, reaction: 'x' });
  }
  const ban = () => api.rooms.change(channel, { action: 'ban', user: 'eve' }, { id: 'ban' });
  await ban();
  await api.rooms.change(channel, { action: 'unban', user: 'eve' });
  await ban();
  await ann.rooms.change(channel, { action: 'ban', user: 'dan' });
  const direct = await Promise.all([ann.rooms.openDirect('teams', 'bob'), bob.rooms.openDirect('teams', 'ann')]);

  const zed = api.rooms.forUser('zed');
  await assert.rejects(zed.change(channel, { action: 'remove', user: 'bob' }), { code: 197 });
  await assert.rejects(zed.participants(channel), { code: 197 });
  await assert.rejects(zed.reactions(channel, target, 'x'), { code: 197 });
  assert.equal((await zed.describe(channel)).own, undefined);

  for (const rooms of [ann.rooms, api.rooms.forUser('ann')]) {
    const { participants, own, open } = await rooms.describe(channel);
    assert.deepEqual([participants, own.role, open], [3, 'owner', false]);
    const first = await rooms.participants(channel, { limit: 2 });
    const rest = await rooms.participants(channel, { after: first.next });
    assert.deepEqual([first, rest].map(names), [['ann', 'bob'], ['cy']]);
    assert.deepEqual(names(await rooms.participants(channel, { seen: target })), ['bob']);
    assert.deepEqual(names(await rooms.participants(channel, { banned: true })), ['dan']);
    const { users, next: after } = await rooms.reactions(channel, target, 'x', { limit: 1 });
    assert.deepEqual([users, (await rooms.reactions(channel, target, 'x', { after })).users], [['bob'], ['ann']]);
    assert.deepEqual(direct, Array(2).fill(await rooms.openDirect('teams', 'bob')));
    const listed = (await rooms.list('teams', { consistent: true })).rooms;
    assert.equal(listed.find((room) => room.channel === direct[0]).directWith, 'bob');
  }
});

test('a list marks a room unread and read on all devices', async (t) => {
  const lists = ['us', 'eu'].map((region) => inTeams(t, 'fay', { region }).watchRooms('teams'));
  const show = (unread, marked) => eventually(() => lists.every(({ snapshot: { rooms: [room] } }) =>
    room?.unread === unread && room.markedUnread === marked));
  await Promise.all(lists.map(({ ready }) => ready));
  const empty = lists[0].snapshot;
  await create('teams:marks', 'ann', 'fay');
  await api.publish('teams:marks', 'hello', { user: 'ann' });
  await show(1, false);

  await lists[0].markRead('teams:marks');
  await show(0, false);
  await lists[1].markUnread('teams:marks');
  await show(0, true);
  await lists[0].markRead('teams:marks');

  await show(0, false);
  assert.deepEqual(empty, { rooms: [], loading: false, hasMore: false, partial: false });
});

test('lists share a watch, which ends with the last', async (t) => {
  const link = await openLink(t);
  await Promise.all([1, 2, 3].map((i) => create(`teams:shared${i}`, 'gus')));
  const gus = inTeams(t, 'gus', link.options);
  const short = gus.watchRooms('teams', { limit: 1 });
  await short.ready;
  const long = gus.watchRooms('teams', { limit: 5 });
  await equalsServer(long, 'gus', 5);

  long.close();
  await api.publish(long.snapshot.rooms[2].channel, 'news');

  await equalsServer(short, 'gus', 1);
  assert.equal(watchCommands(link).length, 1);
  short.close();
  await eventually(() => watchCommands(link).at(-1).includes('"stop":true'));
  await assert.rejects(short.loadMore(), { code: ErrorCode.closed });
  await assert.rejects(gus.watchRooms('default').ready, { temporary: false });
});

test('a list follows random changes, loads pages meanwhile, and keeps its size across reconnects', async (t) => {
  const channels = Array.from({ length: 40 }, (_, i) => `teams:list${i}`);
  await Promise.all(channels.map((channel) => create(channel, 'ann', 'hal')));
  const [link, sizes] = [await openLink(t), []];
  const onUpdate = ({ rooms }) => sizes.push(rooms.length);
  const list = inTeams(t, 'hal', link.options).watchRooms('teams', { limit: 4, onUpdate });
  await list.ready;
  let seed = 7;
  const random = (bound) => (seed = (seed * 48_271) % 2_147_483_647) % bound;
  const change = (action) => (channel) => api.rooms.change(channel, { action, user: 'hal' });
  const steps = [change('add'), change('add'), change('remove'), (channel) => api.publish(channel, seed),
    (channel) => api.rooms.forUser('hal').change(channel, { action: 'mark_unread' }).catch(() => {})];

  for (let pages = 2; pages <= 6; pages++) {
    link.down = pages % 2 === 1;
    link.down && link.cut();
    const loaded = list.loadMore();
    await Promise.all(Array.from({ length: 12 }, () => steps[random(steps.length)](channels[random(40)])));
    link.down = false;
    await loaded;
    await equalsServer(list, 'hal', 4 * pages);
  }

  assert.deepEqual(sizes, sizes.toSorted((one, other) => one - other));
});

test('a room opens at its first unread message, follows changes there, and becomes live at the end', async (t) => {
  const channel = 'teams:anywhere';
  await create(channel, 'una', 'vic');
  const serials = [];
  for (let i = 0; i < 30; i++) serials.push((await api.publish(channel, i, { user: 'una' })).serial);
  await api.change(channel, { kind: 'read', target: serials[9] }, { user: 'vic' });

  const room = await inTeams(t, 'vic').openRoom(channel, { user: 'vic', firstUnread: true, limit: 6 });

  const data = () => room.messages.map((message) => message.data);
  assert.deepEqual([room.anchor, room.hasOlder, room.hasNewer], [serials[10], true, true]);
  await api.publish(channel, 30, { user: 'una' });
  await api.change(channel, { kind: 'edit', target: serials[10] }, { data: 'ten', user: 'una' });
  await eventually(() => data().includes('ten'));
  assert.ok(!data().includes(30));
  while (room.hasNewer) await room.loadNewer();
  while (room.hasOlder) await room.loadOlder();
  await api.publish(channel, 31, { user: 'una' });
  await eventually(() => data().includes(31));
  assert.deepEqual(data(), Array.from({ length: 32 }, (_, i) => (i === 10 ? 'ten' : i)));
  await room.jump({ at: new Date(1) });
  assert.equal(room.anchor, serials[0]);
});

for (const everyChange of [false, true]) {
  test(`a parent's count and a user's mentions follow a thread (everyChange: ${everyChange})`, async (t) => {
    const [channel, user] = [`teams:thread-${everyChange}`, `wes-${everyChange}`];
    await create(channel, 'una', user);
    const [una, wes] = [inTeams(t, 'una'), inTeams(t, user, { region: 'ap' })];
    const { serial: parent } = await una.publish(channel, 'question');
    const room = await wes.openRoom(channel, { user, everyChange });
    const thread = await una.openRoom(channel, { user: 'una', thread: parent, everyChange });

    const { serial: first } = await thread.send('one', { mentions: [user] });
    const { serial: second } = await thread.send('two', { mentionsEverybody: true });

    await eventually(() => room.messages[0].replies?.count === 2 && thread.messages.length === 2);
    const { rooms: [listed] } = await wes.rooms.list('teams', { consistent: true });
    assert.deepEqual([room.messages.length, listed.unread, listed.mentions, listed.firstMention],
      [1, 1, 2, { around: first, thread: parent }]);
    await thread.delete(second);
    await eventually(() => room.messages[0].replies?.count === 1);
    assert.equal((await wes.rooms.totals('teams')).mentions, 1);
    assert.equal(await wes.rooms.markAllRead('teams'), 1);
    assert.equal((await api.rooms.forUser(user).totals('teams')).rooms, 0);
  });
}
