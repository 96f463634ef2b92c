// The balancer's state, and the replica moves under way.

import { byId, bytes, count, duration, el, say } from './dom.js';

const BADGES = { balanced: 'healthy', moving: 'moving', waiting: 'degraded', paused: 'degraded' };
const PHASES = { copying: 'moving', switching: 'healthy', blocked: 'lost' };

function summary(balancer) {
  if (balancer.state === 'unknown') {
    return 'This node has no recent status from the control leader.';
  }
  const moves = balancer.running || balancer.pending
    ? `${count(balancer.running, 'move')} under way, ${balancer.pending.toLocaleString('en')} planned.`
    : 'No replica is moving.';
  return balancer.detail ? `${moves} (${balancer.detail})` : moves;
}

function route(move) {
  if (move.from.length && move.to.length) {
    return `${move.from.join(', ')} → ${move.to.join(', ')}`;
  }
  return move.to.length ? `adding ${move.to.join(', ')}` : `removing ${move.from.join(', ')}`;
}

function row(move) {
  return el('li', { class: 'move', 'data-shard': move.shard, title: move.reason || null },
    el('b', {}, move.shard),
    el('span', {}, route(move)),
    el('progress', { max: move.bytesTotal || 1, value: move.bytesDone, 'aria-label': `progress of ${move.shard}` }),
    el('span', { class: 'quiet' }, `${bytes(move.bytesDone)} of ${bytes(move.bytesTotal)} · ${duration(move.ageMs)}`),
    el('span', { class: `badge ${PHASES[move.phase] ?? ''}` }, move.phase));
}

export function showMoves({ balancer }) {
  byId('balancer-state').className = `badge ${BADGES[balancer.state] ?? ''}`;
  say(byId('balancer-state'), balancer.state);
  say(byId('balancer-summary'), summary(balancer));
  const unlisted = balancer.running - balancer.moves.length;
  byId('moves').replaceChildren(...balancer.moves.map(row),
    ...(unlisted > 0 ? [el('li', { class: 'quiet' }, `and ${count(unlisted, 'more move')}`)] : []));
}
