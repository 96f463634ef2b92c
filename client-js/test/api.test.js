/* global AbortController, AbortSignal, DOMException */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { SkeinApi } from '../dist/server/api.js';

/** Gateways that respond after these delays, in virtual time. */
function gateways(t, ...delaysMs) {
  const attempts = [];
  const realTimeout = AbortSignal.timeout.bind(AbortSignal);
  t.mock.method(AbortSignal, 'timeout', (timeoutMs) => {
    // Throws for a value that Node.js does not accept.
    realTimeout(timeoutMs);
    const controller = new AbortController();
    attempts.push({ timeoutMs, controller });
    return controller.signal;
  });
  return Promise.all(delaysMs.map(async (delayMs) => {
    const server = createServer((_, response) => {
      const { timeoutMs, controller } = attempts.shift();
      if (delayMs < timeoutMs) {
        response.end(JSON.stringify({ result: { offset: delayMs } }));
      } else {
        controller.abort(new DOMException('timed out', 'TimeoutError'));
      }
    });
    t.after(() => server.close().closeAllConnections());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${server.address().port}`;
  }));
}

for (const [timeoutMs, delayMs] of [[undefined, 19_000], [60_000.5, 59_000], [Infinity, 600_000], [0, 5_000]]) {
  test(`with timeoutMs ${timeoutMs}, a single call waits ${delayMs} ms for its response`, async (t) => {
    const api = new SkeinApi({ gateways: await gateways(t, delayMs), apiKey: 'key', timeoutMs });

    assert.deepEqual(await api.call('disconnect', {}), { offset: delayMs });
  });
}

test('a single call that times out has an unknown outcome, and the next goes to another gateway', async (t) => {
  const api = new SkeinApi({ gateways: await gateways(t, 21_000, 1), apiKey: 'key' });

  await assert.rejects(api.call('disconnect', {}), { temporary: true, outcomeUnknown: true });
  assert.deepEqual(await api.call('disconnect', {}), { offset: 1 });
});

test('a publish leaves a slow gateway for the next', async (t) => {
  const api = new SkeinApi({ gateways: await gateways(t, 7_000, 1), apiKey: 'key' });

  assert.equal((await api.publish('room', 'text')).serial, 1);
});
