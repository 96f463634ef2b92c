import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath, URL } from 'node:url';
import { breakingChanges, surfaceOf } from './surface.js';

const directory = fileURLToPath(new URL('..', import.meta.url));
const released = readFileSync(`${directory}../compatibility/baselines/client-js.txt`, 'utf8').trim().split(/\r?\n/);

function breaksOf(edits) {
  const unused = new Set(edits.map(([from]) => from));
  const replace = (text, [from, to]) => text.replaceAll(from, () => {
    unused.delete(from);
    return to;
  });
  const present = surfaceOf(directory, (text) => edits.reduce(replace, text));
  assert.deepEqual([...unused], []);
  return breakingChanges(released, present);
}

test('the released API is intact', () => {
  assert.deepEqual(breaksOf([]), []);
});

test('removals, renames and incompatible types are found', () => {
  const edits = [
    ['"./server"', '"./backend"', 'no longer: @skein/client/server exports SkeinApi'],
    ['export { Unauth', 'export type { Unauth', 'no longer: @skein/client exports UnauthorizedError as a value'],
    ['loadOlder(', 'older(', 'no longer: Room.loadOlder gives a function'],
    ['heartbeatMs?', 'pingMs?', 'no longer: SkeinOptions.heartbeatMs accepts number'],
    ['gateways: string | ', 'gateways: ', 'no longer: SkeinOptions.gateways accepts string'],
    ['closed: 4', 'closed: 5', 'no longer: value:ErrorCode.closed gives 4'],
    ['apiKey: string;', 'apiKey: string; region: string;', 'now: ApiOptions.region is required'],
    ['pending()', 'pending(channel: string)', 'now: Skein.pending.(0) is required'],
    ['duplicate: boolean', 'duplicate?: boolean', 'now: Receipt.duplicate gives undefined'],
    ['(member: Author)', '(member: Author | null)', 'now: SubscribeOptions.onJoin.(0) gives null'],
  ];
  const found = breaksOf(edits);

  assert.deepEqual(edits.filter(([, , expected]) => !found.includes(expected)), []);
});

test('additions and internal renames are allowed', () => {
  assert.deepEqual(breaksOf([
    ['export { Unauth', 'export declare function added(text: string): void; export { Unauth'],
    ['apiKey: string;', 'apiKey?: string | Uint8Array; proxy?: { url: string };'],
    ['pending()', 'flush(channel: string): void; pending(channel?: string)'],
    ['duplicate: boolean', 'region: string; duplicate: boolean'],
    ['RouterOptions', 'RoutingOptions'],
  ]), []);
});
