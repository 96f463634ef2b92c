// The namespace page: the settings and the size of the namespace that the address names.

import { call, explain } from './api.js';
import { offerSignOut } from './credential.js';
import { byId, bytes, count, duration, el, say, utc } from './dom.js';
import { showText, untrusted } from './text.js';

const number = (value) => value.toLocaleString('en');
const onOff = (value) => (value ? 'on' : 'off');
const limit = (value, format) => (value ? format(value) : 'unlimited');

// A setting is not rounded: 36 h, but 90 min.
function exactly(millis) {
  const [unit, length] = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000], ['s', 1_000], ['ms', 1]]
    .find(([, each]) => millis % each === 0);
  return `${millis / length} ${unit}`;
}

function terms(values) {
  return Object.entries(values).map(([name, value]) =>
    el('div', { 'data-term': name }, el('dt', {}, name), el('dd', {}, untrusted(String(value)))));
}

function sections({ retention, backupMs, ...settings }) {
  return {
    Replication: {
      shards: settings.shards,
      voters: settings.voters,
      'survival goal': settings.survivalGoal,
      'home region': settings.homeRegion,
      'stored in': settings.regions.join(', ') || 'any region',
      fsync: settings.fsync,
      'last backup': backupMs ? `${utc(backupMs)}, ${duration(Math.max(0, Date.now() - backupMs))} ago` : 'none',
    },
    Retention: {
      age: limit(retention.ageMs, exactly),
      'messages per channel': limit(retention.messages, number),
      'bytes per channel': limit(retention.bytes, bytes),
      'latest per key': onOff(retention.latestPerKey),
      'forget idle channels': retention.forgetAfterMs ? `after ${exactly(retention.forgetAfterMs)}` : 'never',
    },
    Messages: {
      payload: settings.payload.replace('unspecified', 'any'),
      'largest message': bytes(settings.messageBytesMax),
      'deduplication window': exactly(settings.dedupWindowMs),
      'edits and reactions': onOff(settings.changes),
      presence: onOff(settings.presence),
      participants: onOff(settings.rooms.participants),
    },
    'Rules for users': { subscribe: 'anyone', publish: 'anyone', history: 'anyone', ...settings.edge },
  };
}

// Adds up the channels page by page, so that a large namespace shows progress and costs nothing once it is left.
async function measure({ name, shards }, signal) {
  const total = { channels: 0, messages: 0, bytes: 0 };
  let unavailable = 0;
  for (let shard = 0; shard < shards; shard++) {
    say(byId('counted'), `Counting shard ${shard + 1} of ${shards}`);
    for (let after = ''; after !== null;) {
      const page = await call('size', { namespace: name, shard, after });
      signal.throwIfAborted();
      Object.keys(total).forEach((key) => (total[key] += page[key]));
      unavailable += page.available ? 0 : 1;
      after = page.next;
      byId('size').replaceChildren(
        ...terms({ channels: number(total.channels), messages: number(total.messages), size: bytes(total.bytes) }));
    }
  }
  say(byId('counted'), 'One replica’s messages, including removed ones that retention has not passed.');
  showText(byId('problem'), unavailable ? `The size is too low: ${count(unavailable, 'shard')} did not respond.` : '');
}

async function show(signal) {
  const { namespaces } = await call('namespaces');
  offerSignOut(document.querySelector('nav'));
  const namespace = new URLSearchParams(location.hash.slice(1)).get('namespace') ?? namespaces[0];
  byId('namespace').replaceChildren(...namespaces.map((name) => el('option', { selected: name === namespace }, name)));
  if (!namespace) {
    say(byId('counted'), 'The cluster has no namespace.');
    return;
  }
  const settings = await call('namespace', { namespace });
  signal.throwIfAborted();
  say(byId('name'), settings.name + (settings.restoring ? ' (being restored)' : ''));
  byId('sections').replaceChildren(...Object.entries(sections(settings)).flatMap(([title, values]) => [
    el('h2', {}, title), el('section', { class: 'card' }, el('dl', { class: 'settings' }, ...terms(values)))]));
  await measure(settings, signal);
}

let view = new AbortController();

function route() {
  view.abort();
  const { signal } = (view = new AbortController());
  ['problem', 'counted', 'size', 'sections'].forEach((id) => byId(id).replaceChildren());
  show(signal).catch((failure) => signal.aborted || showText(byId('problem'), explain(failure)));
}

byId('namespace').onchange = () => (location.hash = new URLSearchParams({ namespace: byId('namespace').value }));
window.addEventListener('hashchange', route);
route();
