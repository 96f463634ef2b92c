import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Deferred } from '../dist/async.js';
import { HttpSocket } from '../dist/http-socket.js';

const never = () => new Deferred().promise;

/** Sends a frame whose request gets no response. Returns after how long the socket closes, in steps of 250 ms. */
async function closesAfterMs(mock, frame, pingsGetThrough, backlogMs = 0) {
  mock.timers.enable({ apis: ['setTimeout'] });
  let signal;
  let chunk;
  const body = { getReader: () => ({ read: () => (chunk = new Deferred()).promise }) };
  const socket = new HttpSocket('http://gateway', (url, init) => {
    signal = init.signal;
    const responds = url.endsWith('/http_stream') || (pingsGetThrough && Buffer.from(init.body).includes('skein.ping'));
    return responds ? Promise.resolve({ ok: true, body }) : never();
  });
  socket.send('connect');
  socket.send(frame);
  let ms = 0;
  for (; !signal.aborted && ms < 60_000; ms += 250) {
    mock.timers.tick(250);
    if (ms < backlogMs) {
      chunk?.resolve({ value: Buffer.alloc(3_000, 'x') });
    }
    await setImmediate();
  }
  return ms;
}

test('a small request that later ones keep overtaking closes the socket', async ({ mock }) => {
  assert.equal(await closesAfterMs(mock, 'hello', true), 2_000);
});

test('a large request first gets the time that a slow link needs', async ({ mock }) => {
  assert.equal(await closesAfterMs(mock, 'x'.repeat(60_000), true), 31_750);
});

test('the socket also closes if no request gets through', async ({ mock }) => {
  assert.equal(await closesAfterMs(mock, 'hello', false), 15_250);
});

test('a request may wait for as long as the stream delivers a backlog', async ({ mock }) => {
  assert.equal(await closesAfterMs(mock, 'hello', false, 30_000), 45_250);
});
