// An open room equals the folded history, whatever happens to it. Runs against the cluster of ClientJsSystemTest.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { allow, api, connect, eventually, follow, signer } from './client-js-setup.mjs';

const inRooms = (t, user, region = 'us') => connect(t, user, {
  region,
  token: () => signer.connectionToken({ user, allow: { 'rooms:*': allow['default:*'], 'live:*': allow['default:*'] } }),
});

const visible = (messages) => messages.map(({ serial, data, appends, version, reactions }) => (
  { serial, data, appends, version, reactions }));

/** With the older pages that it has not loaded yet. */
async function equalsHistory(room, user) {
  let [shown, stored] = [[], []];
  await eventually(async () => {
    await room.loadOlder();
    const page = await api.foldedHistory(room.channel, { user, limit: 300 });
    [shown, stored] = [[visible(room.messages), room.read], [visible(page.messages), page.read]];
    return isDeepStrictEqual(shown, stored);
  }).catch(() => assert.deepEqual(shown, stored));
}

const disconnect = (user) => api.call('disconnect', { user, disconnect: { code: 3011, reason: 'test' } });

function randomOf(seed) {
  let state = seed;
  return (bound) => (state = (state * 48_271) % 2_147_483_647) % bound;
}

for (const seed of [11, 12]) {
  test(`rooms follow random changes, removals and reconnects (seed ${seed})`, async (t) => {
    const [channel, random] = [`rooms:random${seed}`, randomOf(seed)];
    const [ann, bob] = [`ann${seed}`, `bob${seed}`];
    const serials = [(await api.publish(channel, 0, { user: ann })).serial];
    const originals = [...serials];
    const rooms = await Promise.all([
      inRooms(t, ann).openRoom(channel, { user: ann, limit: 5 }),
      inRooms(t, ann, 'eu').openRoom(channel, { user: ann, limit: 5, behindMax: 3 }),
      inRooms(t, bob, 'ap').openRoom(channel, { user: bob, everyChange: true }),
    ]);
    const recent = (list) => list[Math.max(0, list.length - 1 - random(8))];
    const change = (kind, other) => ({ kind: random(3) ? kind : other, target: recent(originals) });
    const reaction = () => ({ ...change('react', 'unreact'), reaction: 'ab'[random(2)] });
    const publish = async (data, options) => originals.push((await api.publish(channel, data, options)).serial);
    const steps = [
      (step) => publish(step, { user: ann }),
      (step) => publish(step, { user: ann }),
      (step) => publish(step, { user: ann, ttlMs: 200 + random(2_000) }),
      (data) => api.change(channel, change('append', 'edit'), { data, user: ann }),
      () => api.change(channel, reaction(), { user: [ann, bob, 'cy'][random(3)] }),
      () => api.change(channel, reaction(), { user: [ann, bob, 'cy'][random(3)] }),
      () => rooms[random(3)].react(recent(originals), 'a'),
      () => rooms[random(3)].unreact(recent(originals), 'a'),
      () => api.change(channel, { kind: 'read', target: recent(originals) }, { user: [ann, bob][random(2)] }),
      () => (random(3) ? api.delete(channel, recent(serials)) : rooms[0].delete(recent(originals))),
      () => (random(4) ? api.delete(channel, recent(originals)) : disconnect([ann, bob][random(2)])),
    ];

    for (let step = 1; step <= 150; step++) {
      // A change may be refused, because its target is gone.
      const result = await steps[random(steps.length)](step)
        .catch((error) => assert.ok(error.code === 192 || error.temporary, error));
      serials.push(result?.serial ?? originals.at(-1));
      if (step % 50 === 0) {
        await Promise.all(rooms.map((room, i) => equalsHistory(room, i < 2 ? ann : bob)));
      }
    }
  });
}

test('a purge while the client was away reaches its room', async (t) => {
  await api.publish('rooms:purged', 'old');
  let online = true;
  const token = async () => {
    await eventually(() => online);
    return signer.connectionToken({ user: 'pia', ttlSeconds: 2, allow: { 'rooms:*': allow['default:*'] } });
  };
  const pia = connect(t, 'pia', { token });
  const room = await pia.openRoom('rooms:purged', { user: 'pia' });
  await equalsHistory(room, 'pia');
  online = false;
  await eventually(() => disconnect('pia').then(() => pia.status.state !== 'connected', () => false));

  await api.call('history_remove', { channel: 'rooms:purged' });
  online = true;

  await eventually(() => room.messages.length === 0);
});

test('a plain subscriber that joins a summarised room gets every reaction', async (t) => {
  const { serial: target } = await api.publish('rooms:shared', 'a');
  const ann = inRooms(t, 'ann');
  const room = await ann.openRoom('rooms:shared', { user: 'ann' });
  await api.change('rooms:shared', { kind: 'react', target, reaction: '+' }, { user: 'bob' });
  await equalsHistory(room, 'ann');

  const seen = await follow(ann, 'rooms:shared');
  await api.change('rooms:shared', { kind: 'react', target, reaction: '+' }, { user: 'cy' });

  await eventually(() => seen.at(-1)?.author.user === 'cy');
  await equalsHistory(room, 'ann');
});

test('a subscriber that joins a summarised room misses nothing while the subscription restarts', async (t) => {
  await api.publish('rooms:beside', 'a');
  const ann = inRooms(t, 'ann', 'ap');
  await equalsHistory(await ann.openRoom('rooms:beside', { user: 'ann' }), 'ann');
  await ann.foldedHistory('rooms:beside');

  const seen = [];
  const subscription = ann.subscribe('rooms:beside', { onMessage: ({ data }) => seen.push(data) });
  assert.equal(subscription.position?.serial, 1);
  await api.publish('rooms:beside', 'b');

  await eventually(() => seen.length === 1);
});

test('deleting an edit restores the text under the appends that followed it', async (t) => {
  const { serial: target } = await api.publish('rooms:undone', 'harmless', { user: 'bob' });
  const room = await inRooms(t, 'ann').openRoom('rooms:undone', { user: 'ann' });
  const edit = await api.change('rooms:undone', { kind: 'edit', target }, { data: 'secret', user: 'bob' });
  await api.change('rooms:undone', { kind: 'append', target }, { data: ' more', user: 'bob' });
  await equalsHistory(room, 'ann');

  await api.delete('rooms:undone', edit.serial);

  await eventually(() => room.messages[0].data === 'harmless');
});

test('messages that spam has pushed out of the window return when it is deleted', async (t) => {
  await api.publish('rooms:spam', 'real');
  const room = await inRooms(t, 'ann').openRoom('rooms:spam', { user: 'ann', messagesMax: 4 });
  const spam = await Promise.all([1, 2, 3, 4].map((data) => api.publish('rooms:spam', data)));
  await eventually(() => room.messages[0].data !== 'real');

  await Promise.all(spam.map(({ serial }) => api.delete('rooms:spam', serial)));

  await eventually(() => isDeepStrictEqual(room.messages.map(({ data }) => data), ['real']));
});

test('the viewers of all regions are counted', async (t) => {
  await api.publish('rooms:counted', 'a');
  const counts = [];
  const rooms = await Promise.all(['us', 'eu', 'ap'].map((region, i) => inRooms(t, `v${i}`, region)
    .openRoom('rooms:counted', { user: `v${i}`, onViewers: (count) => (counts[i] = count) })));
  await eventually(() => isDeepStrictEqual(counts, [3, 3, 3]));

  rooms[2].close();

  await eventually(() => counts[0] === 2 && counts[1] === 2);
});

test('slow mode holds across regions, and says for how long', async (t) => {
  await inRooms(t, 'ann').publish('live:slow', 'first');
  const far = inRooms(t, 'ann', 'ap');
  await eventually(() => far.status.state === 'connected' && far.status.region === 'ap');

  const { code, retryAfterMs, outcomeUnknown } = await far.publish('live:slow', 'second').catch((error) => error);

  assert.deepEqual([code, retryAfterMs > 3_000_000, outcomeUnknown], [196, true, false]);
});

test('a reader who marks every message as read leaves one marker', async (t) => {
  const room = await inRooms(t, 'ann', 'eu').openRoom('live:markers', { user: 'ann' });
  const marked = [];
  for (let data = 0; data < 10; data++) {
    marked.push(room.markRead((await api.publish('live:markers', data)).serial));
  }
  await Promise.all(marked);

  const { messages } = await api.history('live:markers');
  assert.deepEqual(messages.filter(({ change }) => change).map(({ change }) => change.target), [room.read]);
  assert.equal((await api.unread('ann', ['live:markers']))[0].count, 0);
});

test('rooms follow a normalised reaction, and its removal by a moderator', async (t) => {
  const { serial: target } = await api.publish('live:emoji', 'a');
  const ann = await inRooms(t, 'ann').openRoom('live:emoji', { user: 'ann' });
  const bob = await inRooms(t, 'bob', 'eu').openRoom('live:emoji', { user: 'bob', everyChange: true });
  await Promise.all([ann.react(target, '\u2764'), bob.react(target, '\u2764\uFE0F')]);
  await Promise.all([equalsHistory(ann, 'ann'), equalsHistory(bob, 'bob')]);
  assert.deepEqual(ann.messages[0].reactions, [{ reaction: '\u2764\uFE0F', count: 2, own: true }]);

  await api.change('live:emoji', { kind: 'unreact', target, reaction: '\u2764\uFE0F', moderator: true });

  await eventually(() => [ann, bob].every(({ messages }) => messages[0].reactions.length === 0));
});

test('typing that bypasses the log reaches every region', async (t) => {
  await api.publish('live:typing', 'a');
  const seen = await Promise.all(['eu', 'ap'].map((region) => follow(inRooms(t, 'bob', region), 'live:typing')));
  const ann = inRooms(t, 'ann');

  await eventually(async () => (await ann.publishEphemeral('live:typing', 1)) && seen.every(({ length }) => length));
});

test('a room that may not be read fails only its own unread count', async (t) => {
  await api.publish('rooms:unread', 'a');

  const counts = await inRooms(t, 'ann').unread(['default:denied', 'rooms:unread']);

  assert.deepEqual(counts.map(({ count, error }) => [count, error?.code]), [[0, 103], [1, undefined]]);
});
