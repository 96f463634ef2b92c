// One row of the message browser: a message, a gap, or a message with its changes applied.

import { button, bytes, count, duration, el, utc } from './dom.js';
import { hexDump, textNodes, untrusted, userName } from './text.js';

const AUTHOR_HEADER = 'skein-edge-info';

const GAPS = {
  retention: 'removed by retention',
  expired: 'expired',
  deleted: 'deleted',
  superseded: 'superseded by a later message with the same key',
  before_join: 'from before this user joined the room',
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
  return [el('dt', {}, untrusted(name)), el('dd', {}, ...textNodes(value))];
}

function shown({ text, hex, truncated }) {
  return `${text ?? `0x${hex}`}${truncated ? '…' : ''}`;
}

function roomChange({ action, user, role, muteMs, open, hideHistory, description }) {
  return [
    action.replace('_', ' '),
    user && userName(user),
    role && `as ${role}`,
    action === 'mute' && (muteMs ? `for ${duration(muteMs)}` : 'off'),
    ...Object.entries({ open, 'hide history': hideHistory, description })
      .map(([name, value]) => value !== null && `· ${name}: ${value}`),
  ].filter(Boolean).flatMap((part) => [' ', part]).slice(1);
}

function fields({ id, key, ttlMs, author, change, headers, editedMs, editor, appends, reactions }) {
  return el('dl', {}, ...[
    change && field(change.kind, change.room ? roomChange(change.room) : `${change.target} ${change.reaction}`.trim()),
    editedMs && field('edited', utc(editedMs)),
    editor && field('editor', userName(editor)),
    appends && field('appended', count(appends, 'part')),
    reactions?.length && field('reactions', reactions.map((each) => `${each.reaction} ${each.count}`).join(', ')),
    author && field('user', userName(author.user || '(guest)')),
    author?.client && field('client', author.client),
    author?.info.bytes && field('info', shown(author.info)),
    key && field('key', key),
    id && field('id', id),
    ttlMs && field('time to live', ttlMs < 1_000 ? `${ttlMs} ms` : duration(ttlMs)),
    ...headers.filter(({ name }) => name !== AUTHOR_HEADER).map((header) => field(`${header.name}:`, shown(header))),
  ].filter(Boolean).flat());
}

function message(row, attributes, tools) {
  const { payload, ephemeral, serial } = row;
  const binary = payload.text === undefined;
  return el('li', attributes,
    el('p', { class: 'about quiet' },
      el('b', {}, ephemeral ? `after #${serial}` : `#${serial}`), time(row.timeMs),
      el('span', {}, bytes(payload.bytes)),
      ephemeral && el('span', { class: 'badge' }, 'ephemeral'),
      binary && el('span', { class: 'badge' }, 'binary'),
      payload.truncated && el('span', { class: 'badge' }, 'shortened'),
      tools),
    payload.bytes > 0
      && el('pre', { class: binary ? 'payload hex' : 'payload' },
        binary ? hexDump(payload.hex) : untrusted(payload.text)),
    fields(row));
}

function deleteButton(label, name, action) {
  const node = button(label, name, action);
  node.dataset.needs = 'delete';
  return node;
}

// `actions` has `expand`, which takes the row, and `remove`, which takes a serial.
export function messageRow(row, actions) {
  if (row.gap) {
    return el('li', { class: 'gap quiet', 'data-gap': row.gap }, el('b', {}, serials(row)), GAPS[row.gap] ?? row.gap);
  }
  return message(row, { 'data-serial': !row.ephemeral && row.serial }, !row.ephemeral && el('span', { class: 'tools' },
    [row.payload, ...row.headers].some((part) => part.truncated)
      && button('Show all', 'expand', () => actions.expand(row)),
    // Deleting only an edit would bring the earlier text back.
    ['edit', 'append'].includes(row.change?.kind)
      ? deleteButton(`Delete #${row.change.target}`, 'delete', () => actions.remove(row.change.target))
      : deleteButton('Delete', 'delete', () => actions.remove(row.serial))));
}

export function foldedRow(row, remove) {
  const tools = el('span', { class: 'tools' }, deleteButton('Delete', 'delete', () => remove(row)));
  return message(row, { 'data-folded': row.serial }, tools);
}
