import assert from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import { test } from 'node:test';
import { Regions } from '../dist/regions.js';

const region = (name, health = 'healthy') => ({ name, health, gateways: [`${name}1`, `${name}2`] });
const urls = (regions) => regions.candidates().map(({ url }) => url.replace('https://', '')).join(' ');

/** Measures the regions one at a time, on a clock that only their probes advance. */
async function measured(mock, distances, preferred) {
  let now = 0;
  mock.method(performance, 'now', () => now);
  const probe = async (url) => ({ ok: true, text: async () => (now += distances[url.slice(8, 10)]) });
  const regions = new Regions(['https://seed/'], probe, preferred);
  for (const name of Object.keys(distances)) {
    regions.update({ regions: [region(name)] });
    await regions.measure(new globalThis.AbortController().signal);
  }
  regions.update({ regions: Object.keys(distances).map((name) => region(name)) });
  return regions;
}

test('every region is tried before a second gateway of any', async ({ mock }) => {
  const regions = await measured(mock, { us: 90, eu: 10 });
  assert.equal(urls(regions), 'eu1 us1 eu2 us2 seed');

  regions.failed('https://eu1');
  assert.equal(urls(regions), 'eu2 us1 eu1 us2 seed');
});

test('a client moves only to a healthy region that is clearly nearer', async ({ mock }) => {
  const regions = await measured(mock, { us: 90, eu: 10, ap: 80 });
  assert.equal(regions.betterThan('us').region, 'eu');
  assert.equal(regions.isAway('eu'), false);

  regions.update({ regions: [region('us'), region('ap')] });
  assert.equal(regions.betterThan('us'), undefined);
  assert.equal(regions.isAway('us'), true);
});

test('a preferred region wins over the nearest', async ({ mock }) => {
  const regions = await measured(mock, { us: 90, eu: 10 }, 'us');

  assert.equal(regions.betterThan('eu').region, 'us');
  assert.equal(regions.betterThan('us'), undefined);
});

test('an address that has worked goes before those that never have', async () => {
  const regions = new Regions(['https://other', 'https://seed'], () => Promise.reject(new Error('unreachable')));
  regions.worked('https://seed');
  regions.update({ regions: [region('us'), region('eu')] });
  regions.failed('https://seed');
  assert.equal(urls(regions), 'seed us1 eu1 us2 eu2 other');

  await regions.measure(new globalThis.AbortController().signal);
  assert.equal(urls(regions), 'seed us2 eu2 other us1 eu1');
});

test('the next survey measures a region at another address, with its path prefix', async () => {
  const probe = async (url) => ({ ok: url === 'https://app:443/eu/health', text: async () => '' });
  const regions = new Regions(['https://seed'], probe, 'eu');
  for (const expected of [undefined, 'https://app:443/eu', 'https://app:443/eu']) {
    regions.update({ regions: [{ ...region('eu'), gateways: ['pod:7203', 'app:443/eu'] }] });
    await regions.measure(new globalThis.AbortController().signal);
    assert.equal(regions.betterThan('us')?.url, expected);
  }
});

test('a WebSocket URL is refused with the expected form', () => {
  assert.throws(() => new Regions(['ws://a/connection/websocket']), /gateways: ws:.* \(expected: base URLs/);
});
