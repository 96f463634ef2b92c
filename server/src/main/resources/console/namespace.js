// The namespace page: what each namespace uses, and the settings of the one that the address names.
import { call, explain, sleep } from './api.js';
import { byId, bytes, count, duration, el, say, update, utc } from './dom.js';
import { showChangeForm, showCreateForm } from './namespace-form.js';
import { openPage } from './page.js';
import { showText, untrusted } from './text.js';

const REFRESH_MS = 10_000;
const ROWS_MAX = 100;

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

function sections({ retention, quota, backupMs, ...settings }) {
  return {
    Quotas: {
      'stored bytes': limit(quota.storedBytes, bytes),
      'writes a second, per node': limit(quota.writesPerSecond, number),
      'connections, per node': limit(quota.connections, number),
    },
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

let usage = [];
const link = (namespace) => `#${new URLSearchParams({ namespace })}`;
const selected = () => new URLSearchParams(location.hash.slice(1)).get('namespace') ?? usage[0]?.namespace;

function usageRow({ namespace, stored_bytes: stored, messages, connections, quota, shards_not_counted: missing }) {
  const most = Number(quota?.stored_bytes ?? 0);
  const figure = (label, text, tone = '') =>
    el('td', { class: `number ${tone}`, 'data-label': label }, missing ? `at least ${text}` : text);
  return el('tr', { 'data-namespace': namespace, 'aria-current': namespace === selected() && 'true' },
    el('th', { scope: 'row' }, el('a', { href: link(namespace) }, namespace)),
    figure('stored', bytes(Number(stored)) + (most ? ` of ${bytes(most)}` : ''), most && stored >= most ? 'bad' : ''),
    figure('messages', number(Number(messages))),
    figure('connections', number(connections)));
}

function showUsage() {
  const matching = usage.filter(({ namespace }) => namespace.includes(byId('filter').value.trim().toLowerCase()));
  const cut = matching.length > ROWS_MAX ? `; the first ${ROWS_MAX} are listed` : '';
  say(byId('summary'), count(matching.length, 'namespace') + cut);
  update(byId('usage-rows'), matching.slice(0, ROWS_MAX).map(usageRow));
}

async function readUsage() {
  const { namespaces, unreachable_nodes: unreachable } = await call('admin/get_usage');
  usage = namespaces;
  showUsage();
  showText(byId('problem'), unreachable.length ? `The connections of ${unreachable.join(', ')} are missing.` : '');
}

async function readSettings() {
  const namespace = selected();
  const settings = namespace && await call('namespace', { namespace });
  if (settings && namespace === selected()) {
    say(byId('name'), settings.name + (settings.restoring ? ' (being restored)' : ''));
    byId('sections').replaceChildren(...Object.entries(sections(settings)).flatMap(([title, values]) => [
      el('h2', {}, title), el('section', { class: 'card' }, el('dl', { class: 'settings' }, ...terms(values)))]));
    showChangeForm(byId('change-form'), settings, () => refresh().then(() => byId('change').firstElementChild.focus()));
    byId('chosen').hidden = false;
  }
}

const report = (failure) => showText(byId('problem'), explain(failure));
const refresh = () => readUsage().catch(report).then(readSettings).catch(report);

await openPage();
byId('filter').oninput = showUsage;
showCreateForm(byId('create-form'), (name) => {
  byId('create').open = false;
  location.hash = link(name);
});
window.addEventListener('hashchange', () => {
  byId('confirm').close();
  byId('chosen').hidden = true;
  refresh().then(() => byId('name').scrollIntoView({ block: 'nearest' }));
});
await refresh();
for (;;) {
  await sleep(REFRESH_MS);
  if (!document.hidden) {
    await readUsage().catch(report);
  }
}
