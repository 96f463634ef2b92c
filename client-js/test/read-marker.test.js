import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReadMarker } from '../dist/read-marker.js';

test('markers that wait out an interval are sent as one', async () => {
  const sent = [];
  const marker = new ReadMarker(async (target) => {
    if (sent.push(target) === 1) {
      throw { code: 196, retry_after_ms: 5 };
    }
  });

  await Promise.all([1, 3, 2].map((target) => marker.advance(target)));

  assert.deepEqual(sent, [1, 3]);
});

test('a refused marker does not hold up a later one', async () => {
  const marker = new ReadMarker((target) => (target === 99 ? Promise.reject({ code: 192 }) : Promise.resolve()));

  await assert.rejects(marker.advance(99), { code: 192 });
  await marker.advance(1);
});
