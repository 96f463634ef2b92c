import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Outbox } from '../dist/outbox.js';

const RECEIPT = { offset: 9, epoch: 'e', time: 1 };

function open(send, items = new Map()) {
  const storage = { getItem: (key) => items.get(key) ?? null, setItem: (key, value) => items.set(key, value) };
  const outbox = new Outbox({ outbox: { storage, user: 'ann' } }, () => send, () => false);
  outbox.restore();
  return (target) => outbox.add('chat:a', undefined, { kind: 'read', target });
}

test('markers that wait out an interval are sent as one, however long it is', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const sent = [];
  const mark = open(({ change }) =>
    sent.push(change.target) === 1 ? Promise.reject({ code: 196, retry_after_ms: 3.6e6 }) : Promise.resolve(RECEIPT),
  );
  const first = mark(1);
  await turn();

  const all = Promise.all([first, mark(3), mark(2)]);
  t.mock.timers.tick(3.6e6);

  await all;
  assert.deepEqual(sent, [1, 3]);
});

test('a marker that waits is sent by the next page', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const items = new Map();
  const mark = open(() => Promise.reject({ code: 196, retry_after_ms: 5_000 }), items);
  void mark(1);
  await turn();
  void mark(2);
  const sent = [];

  open(({ change }) => sent.push(change.target) && Promise.resolve(RECEIPT), items);
  t.mock.timers.tick(1);

  assert.deepEqual(sent, [2]);
});

test('a marker without a target fails alone', async () => {
  const sent = [];
  const mark = open(({ change: { target } }) => {
    const code = sent.push(target) === 1 ? 196 : target === 99 ? 192 : 0;
    return code ? Promise.reject({ code, retry_after_ms: 5 }) : Promise.resolve(RECEIPT);
  });

  const outcomes = await Promise.allSettled([1, 3, 99].map(mark));

  assert.deepEqual(outcomes.map(({ status }) => status), ['fulfilled', 'fulfilled', 'rejected']);
  assert.deepEqual(sent.slice(3), [99, 3]);
});
