// One row of the message browser: a message, or a gap.

import { bytes, duration, el } from './dom.js';
import { hexDump, untrusted } from './text.js';

const AUTHOR_HEADER = 'skein-edge-info';

const GAPS = {
  retention: 'removed by retention',
  expired: 'expired',
  deleted: 'deleted',
  superseded: 'superseded by a later message with the same key',
  skipped: 'skipped by the live tail, which shows at most 200 messages a second',
};

function serials({ first, serial }) {
  return first === serial ? `#${serial}` : `#${first} to #${serial}`;
}

function time(millis) {
  const iso = new Date(millis).toISOString();
  return el('time', { datetime: iso }, `${iso.slice(0, 10)} ${iso.slice(11, -1)} UTC`);
}

function field(name, value) {
  return [el('dt', {}, untrusted(name)), el('dd', {}, untrusted(value))];
}

function shown({ text, hex, truncated }) {
  return `${text ?? `0x${hex}`}${truncated ? '…' : ''}`;
}

function fields({ id, key, ttlMs, author, change, headers }) {
  return el('dl', {}, ...[
    change && field(change.kind, `${change.target} ${change.reaction}`.trim()),
    author && field('user', author.user || '(guest)'),
    author?.client && field('client', author.client),
    author?.info.bytes && field('info', shown(author.info)),
    key && field('key', key),
    id && field('id', id),
    ttlMs && field('time to live', ttlMs < 1_000 ? `${ttlMs} ms` : duration(ttlMs)),
    ...headers.filter(({ name }) => name !== AUTHOR_HEADER).map((header) => field(`${header.name}:`, shown(header))),
  ].filter(Boolean).flat());
}

function button(label, name, action) {
  const node = el('button', { class: 'button small', type: 'button', 'data-action': name }, label);
  node.onclick = action;
  return node;
}

// `actions` has `expand` and `remove`, which take the row.
export function messageRow(row, actions) {
  if (row.gap) {
    return el('li', { class: 'gap quiet', 'data-gap': row.gap }, el('b', {}, serials(row)), GAPS[row.gap] ?? row.gap);
  }
  const { payload, ephemeral, serial } = row;
  const binary = payload.text === undefined;
  return el('li', { 'data-serial': !ephemeral && serial },
    el('p', { class: 'about quiet' },
      el('b', {}, ephemeral ? `after #${serial}` : `#${serial}`), time(row.timeMs),
      el('span', {}, bytes(payload.bytes)),
      ephemeral && el('span', { class: 'badge' }, 'ephemeral'),
      binary && el('span', { class: 'badge' }, 'binary'),
      payload.truncated && el('span', { class: 'badge' }, 'shortened'),
      !ephemeral && el('span', { class: 'tools' },
        [payload, ...row.headers].some((part) => part.truncated)
          && button('Show all', 'expand', () => actions.expand(row)),
        button('Delete', 'delete', () => actions.remove(row)))),
    payload.bytes > 0
      && el('pre', { class: binary ? 'payload hex' : 'payload' },
        binary ? hexDump(payload.hex) : untrusted(payload.text)),
    fields(row));
}
