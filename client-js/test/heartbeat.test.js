import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Deferred, fetchToken } from '../dist/async.js';
import { Heartbeat } from '../dist/heartbeat.js';

const never = () => new Deferred().promise;

function unanswered(mock) {
  mock.timers.enable({ apis: ['setTimeout'] });
  const heartbeat = new Heartbeat({ idleMs: 5_000, patienceMs: () => 600 }, never, () => undefined);
  heartbeat.schedule();
  return heartbeat;
}

test('silence is noticed sooner while a request is unanswered', ({ mock }) => {
  const heartbeat = unanswered(mock);
  [250, 600].forEach((ms) => mock.timers.tick(ms));
  assert.equal(heartbeat.silent, false);

  heartbeat.watch(never());
  [250, 600].forEach((ms) => mock.timers.tick(ms));
  assert.equal(heartbeat.silent, true);
});

test('a waiting request makes a connection suspect before it is silent, and bytes undo that', ({ mock }) => {
  const heartbeat = unanswered(mock);
  heartbeat.watch(never());
  [250, 300].forEach((ms) => mock.timers.tick(ms));
  assert.deepEqual([heartbeat.suspect, heartbeat.silent], [true, false]);

  heartbeat.received();
  assert.equal(heartbeat.suspect, false);
});

test('a connection that delivers a backlog is not silent', ({ mock }) => {
  const heartbeat = unanswered(mock);
  mock.timers.tick(5_000);
  for (let i = 0; i < 5; i++) {
    mock.timers.tick(500);
    assert.equal(heartbeat.silent, false);
    heartbeat.received();
  }
  mock.timers.tick(600);
  assert.equal(heartbeat.silent, true);
});

test('a token that never comes times out', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  const token = fetchToken(never);
  mock.timers.tick(10_000);

  await assert.rejects(token, /no token within/);
});
