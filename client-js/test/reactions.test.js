import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reactions } from '../dist/reactions.js';
import { combine } from '../dist/summary.js';

const fromPage = () => new Reactions([{ reaction: '+', count: 3, own: false }], 10);
const shown = ({ list }) => list.map(({ count, own }) => `${count}${own ? '*' : ''}`).join();

test('an own reaction counts once, whether its receipt or a total with it comes first', () => {
  const [early, late] = [fromPage(), fromPage()];
  early.countOwn('+', true, 12);
  assert.equal(shown(early), '4*');
  early.setTotal('+', 5, 12);
  late.setTotal('+', 5, 12);
  [early, late].forEach((reactions) => reactions.countOwn('+', true, 12));
  assert.deepEqual([shown(early), shown(late)], ['5*', '5*']);
});

test('a total from before the page or before an own reaction is ignored', () => {
  const reactions = fromPage();
  reactions.setTotal('+', 1, 10);
  reactions.countOwn('+', true, 13);
  reactions.setTotal('+', 9, 12);
  assert.equal(shown(reactions), '4*');
});

test('a receipt may overtake the reactions of others', () => {
  const reactions = fromPage();
  reactions.countOwn('+', true, 12);
  reactions.count('+', false, 11);
  reactions.countOwn('+', true, 12);
  reactions.count('+', true, 13);
  assert.equal(shown(reactions), '4*');
});

test('a plain subscriber beside a room gets every change, and nothing is skipped', () => {
  const room = { every_change: false, behind_max: 1_000, count_viewers: true };
  assert.deepEqual(combine([room, undefined]), { every_change: true, behind_max: 0, count_viewers: true });
  assert.deepEqual(combine([room, room]), room);
  assert.equal(combine([undefined]), undefined);
});
