import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { SkeinError } from '../dist/errors.js';
import { Outbox } from '../dist/outbox.js';

/** A shard's rules for sequences. */
class Shard {
  log = [];
  producers = new Map();

  take({ producer, sequence, data }) {
    const serials = this.producers.get(producer) ?? [];
    if (sequence > serials.length + 1) {
      throw { code: 190, message: 'out of sequence' };
    }
    const duplicate = sequence <= serials.length;
    if (!duplicate) {
      this.producers.set(producer, [...serials, this.log.push(data)]);
    }
    const offset = this.producers.get(producer)[sequence - 1];
    if (this.log[offset - 1] !== data) {
      throw { code: 191, message: 'sequence used' };
    }
    return { offset, epoch: 'e', time: 1, duplicate };
  }
}

function storageOf(items = new Map()) {
  return {
    items,
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => items.set(key, value),
    removeItem: (key) => items.delete(key),
  };
}

function open(send, storage = storageOf(), user = 'ann') {
  const outbox = new Outbox({ outbox: { storage, user } }, () => send, () => false);
  outbox.restore();
  return outbox;
}

/** Publishes through lost requests and responses, requests that arrive late, overload, refusals and page reloads. */
async function simulate(timers, seed, refusals) {
  let state = seed * 7_919;
  const chance = (share) => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647 < share;
  const shard = new Shard();
  const late = [];
  const outcomes = new Map();
  const send = async (request) => {
    if (chance(0.1)) {
      late.push(request);
      throw { code: 1 };
    }
    if (chance(0.05) || chance(refusals)) {
      throw refusals > 0 && chance(0.5) ? { code: 1_000 } : { code: 111 };
    }
    if (chance(0.2)) {
      await turn(); // The next request overtakes this one.
    }
    const receipt = shard.take(request);
    if (chance(0.3)) {
      await turn();
    }
    return chance(0.1) ? Promise.reject({ code: 11 }) : receipt;
  };
  let storage = storageOf();
  let outbox = open(send, storage);
  const record = (page, { data, receipt }) =>
    receipt.catch((error) => error).then((outcome) => page === outbox && outcomes.set(data, outcome));
  for (let next = 0; next < 60 || outbox.pending().length > 0; timers.tick(100)) {
    for (; next < 60 && chance(0.6); next++) {
      record(outbox, { data: next, receipt: outbox.add('room', next) });
    }
    if (late.length > 0 && chance(0.3)) {
      await Promise.resolve().then(() => shard.take(late.pop())).catch(() => undefined);
    }
    await turn();
    if (chance(0.05)) {
      storage = storageOf(new Map(storage.items));
      outbox.close(new SkeinError(4, 'unloaded'));
      outbox = open(send, storage);
      outbox.pending().forEach((message) => record(outbox, message));
    }
  }
  await Promise.allSettled(late.map(async (request) => shard.take(request)));
  return { log: shard.log, outcomes };
}

test('every message appears once and in order', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  for (let seed = 1; seed <= 100; seed++) {
    const { log, outcomes } = await simulate(mock.timers, seed, 0);
    assert.deepEqual(log, [...Array(60).keys()], `seed ${seed}`);
    assert.deepEqual(log.map((data) => outcomes.get(data).serial), log.map((data) => data + 1), `seed ${seed}`);
  }
});

test('with refusals, a receipt is true and a failed message never appears', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  for (let seed = 1; seed <= 200; seed++) {
    const { log, outcomes } = await simulate(mock.timers, seed, 0.05);
    assert.equal(outcomes.size, 60, `seed ${seed}`);
    assert.equal(new Set(log).size, log.length, `seed ${seed}`);
    for (const [data, { serial = 0, outcomeUnknown }] of outcomes) {
      assert.ok(outcomeUnknown || log.indexOf(data) + 1 === serial, `seed ${seed}, message ${data}`);
    }
    const acknowledged = log.filter((data) => outcomes.get(data).serial);
    assert.deepEqual(acknowledged, acknowledged.toSorted((one, other) => one - other), `seed ${seed}`);
  }
});

test('a refusal does not fail the messages behind it', async () => {
  const shard = new Shard();
  const outbox = open(async (sent) => (sent.data === 'spam' ? Promise.reject({ code: 1_000 }) : shard.take(sent)));
  const [, spam, last] = ['a', 'spam', 'b'].map((data) => outbox.add('room', data));

  await assert.rejects(spam, { code: 1_000, outcomeUnknown: false });
  assert.equal((await last).serial, 2);
});

test('a forgotten producer is replaced', async () => {
  const shard = new Shard();
  const outbox = open(async (request) => shard.take(request));
  await outbox.add('room', 'a');
  shard.producers.clear();

  assert.equal((await outbox.add('room', 'b')).serial, 2);
});

test('an unsent message times out as failed, unless another page may have it', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const storage = storageOf();
  const unstored = new Outbox({}, () => undefined).add('room', 'a');
  const stored = open(undefined, storage).add('room', 'a');
  assert.equal(open(undefined, storage, 'bob').pending().length, 0);
  mock.timers.tick(300_000);

  await assert.rejects(unstored, { code: 1, outcomeUnknown: false });
  await assert.rejects(stored, { code: 1, outcomeUnknown: true });
  assert.equal(open(undefined, storage).pending().length, 0);
});

test('a page that comes back does not repeat what the next one has sent', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const [shard, storage, link] = [new Shard(), storageOf(), {}];
  const send = async (request) => shard.take(request);
  const suspended = new Outbox({ outbox: { storage, user: 'ann' } }, () => link.send);
  suspended.add('room', 'a');
  mock.timers.tick(60_000);
  const second = suspended.add('room', 'b');
  open(send, storage).resumeAll();
  await turn();

  link.send = send;
  mock.timers.tick(240_000);
  assert.equal((await second).duplicate, true);
  assert.deepEqual(shard.log, ['a', 'b']);
});

/** Opens an outbox in a page of its own, whose events `page.fire` sends. */
function openInPage(link, storage, user) {
  const listeners = new Map();
  globalThis.addEventListener = (name, listener) => listeners.set(name, listener);
  const outbox = new Outbox({ user, outbox: { storage, user: 'label' } }, () => link.send, () => false);
  outbox.restore();
  delete globalThis.addEventListener;
  return Object.assign(outbox, { fire: (name) => listeners.get(name)() });
}

for (const order of [['pageshow', 'publish'], ['publish', 'pageshow']]) {
  test(`a page that comes back sends what the next one has left, with ${order.join(' before ')}`, async ({ mock }) => {
    mock.timers.enable({ apis: ['setTimeout', 'Date'] });
    const [shard, storage, link] = [new Shard(), storageOf(), {}];
    const first = openInPage(link, storage, 'ann');
    first.add('room', 'a');
    first.fire('pagehide');
    openInPage({}, storage, 'ann').add('room', 'b');

    order.forEach((step) => (step === 'publish' ? first.add('room', 'c') : first.fire(step)));
    assert.deepEqual(openInPage({}, storage, 'ann').pending().map(({ data }) => data), ['a', 'b', 'c']);
    link.send = async (request) => shard.take(request);
    first.resumeAll();
    await turn();

    assert.deepEqual([shard.log, first.pending()], [['a', 'b', 'c'], []]);
  });
}

test('a page that comes back neither sends nor overwrites the messages of another user', ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const storage = storageOf();
  const ann = openInPage({}, storage, 'ann');
  ann.fire('pagehide');
  openInPage({}, storage, 'bob').add('room', 'by bob');

  ann.fire('pageshow');
  ann.add('room', 'by ann');

  const pending = [ann, openInPage({}, storage, 'bob')].map((page) => page.pending().map(({ data }) => data));
  assert.deepEqual(pending, [['by ann'], ['by bob']]);
});

for (const [code, kept] of [[4, 0], [101, 1], [109, 1], [3_503, 1]]) {
  test(`closing with error ${code} ${kept ? 'keeps' : 'discards'} the stored messages`, ({ mock }) => {
    mock.timers.enable({ apis: ['setTimeout', 'Date'] });
    const storage = storageOf();
    const outbox = open(undefined, storage);
    outbox.add('room', 'a');

    outbox.close(new SkeinError(code, 'closed'));

    assert.equal(open(undefined, storage).pending().length, kept);
  });
}

test('a restored message waits for the subscription that permits it', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const [shard, storage, refusals] = [new Shard(), storageOf(), [{ code: 103 }]];
  open(undefined, storage).add('room', 'a');
  const outbox = open(async (sent) => (refusals[0] ? Promise.reject(refusals.pop()) : shard.take(sent)), storage);
  for (let attempt = 0; attempt < 2; attempt++) {
    outbox.resumeAll();
    await turn();
  }

  assert.deepEqual(shard.log, ['a']);
});

test('a corrupt or full storage does not stop publishing', async () => {
  const shard = new Shard();
  const storage = { ...storageOf(), getItem: () => '[null', setItem: () => assert.fail('quota') };

  assert.equal((await open(async (request) => shard.take(request), storage).add('room', 'a')).serial, 1);
});

test('the queue of a muted user costs two attempts a message', async () => {
  let attempts = 0;
  const outbox = open(() => Promise.reject({ code: 403, attempt: attempts++ }));
  await Promise.allSettled(Array.from({ length: 60 }, (_, i) => outbox.add('room', i)));

  assert.ok(attempts <= 120, `${attempts} attempts`);
});

test('a queue reaches the rate of a quota', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const shard = new Shard();
  let paidAtMs = 0;
  // One a second, by the gateway's rule.
  const outbox = open(async (request) => {
    if (paidAtMs - Date.now() > 250) {
      throw { code: 111 };
    }
    paidAtMs = Math.max(paidAtMs, Date.now()) + 1_000;
    return shard.take(request);
  });
  Array.from({ length: 200 }, (_, i) => outbox.add('room', i));
  for (; Date.now() < 60_000; mock.timers.tick(10)) {
    await turn();
  }

  assert.ok(shard.log.length >= 60, `${shard.log.length} messages in a minute`);
});

test('read markers use no producer, and leave no gap in the sequences', async () => {
  const sent = [];
  const outbox = open(async (request) => ({ offset: sent.push(request), epoch: 'e', time: 1 }));
  await outbox.add('room', 'a');
  await outbox.add('room', undefined, { kind: 'read', target: 1 });
  await outbox.add('room', 'b');

  assert.deepEqual(sent.map(({ sequence }) => sequence), [1, undefined, 2]);
  assert.equal(sent[1].producer, undefined);
  assert.equal(outbox.lastSerial('room'), 3);
});

test('a producer is replaced long before the shard may forget it', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const shard = new Shard();
  const outbox = open(async (request) => shard.take(request));
  for (const pauseMs of [0, 299_000, 299_000, 301_000]) {
    mock.timers.tick(pauseMs);
    await outbox.add('room', pauseMs + shard.log.length);
  }

  assert.deepEqual([...shard.producers.values()], [[1, 2, 3], [4]]);
  assert.match([...shard.producers.keys()][0], /;keep=660$/);
});

test('a rate limit is waited out, and slow mode is reported', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const refusals = [{ code: 111, retry_after_ms: 5_000 }, { code: 196, retry_after_ms: 700 }];
  const outcome = open(() => Promise.reject(refusals.shift())).add('room', 'a').catch((error) => error);
  await turn();
  mock.timers.tick(4_999);
  assert.equal(refusals.length, 1);

  mock.timers.tick(1);
  const { code, retryAfterMs } = await outcome;
  assert.deepEqual([code, retryAfterMs], [196, 700]);
});
