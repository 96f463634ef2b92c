import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { createHmac, randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { verifyHook } from '../dist/server/hooks.js';

const key = randomBytes(32);
const secret = `whsec_${key.toString('base64')}`;
const event = { client: 'c1', transport: 'websocket', user: 'ann', channel: 'room', data: 'é' };
const body = JSON.stringify(event);

function signedAt(millis) {
  const seconds = String(Math.floor(millis / 1_000));
  const signature = createHmac('sha256', key).update(`msg_1.${seconds}.${body}`).digest('base64');
  return { 'webhook-id': 'msg_1', 'webhook-timestamp': seconds, 'webhook-signature': `v1,${signature}` };
}

test('a signed request to a hook gives its event', () => {
  assert.deepEqual(verifyHook(secret, signedAt(Date.now()), Buffer.from(body)), event);
});

test('a changed, old or unsigned request is refused', () => {
  assert.throws(() => verifyHook(secret, signedAt(Date.now()), body.replace('ann', 'bob')), { code: 101 });
  assert.throws(() => verifyHook(secret, signedAt(Date.now() - 600_000), body), { code: 101 });
  assert.throws(() => verifyHook(secret, {}, body), { code: 101 });
});
