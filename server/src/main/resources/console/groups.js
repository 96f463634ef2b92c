// The group page: every consumer group with its lag, and the details of the one that the address names.

import { call, explain, sleep } from './api.js';
import { channelLink } from './channel-list.js';
import { byId, count, duration, el, say, update, utc } from './dom.js';
import { GroupActions } from './group-actions.js';
import { openPage } from './page.js';
import { showText, untrusted } from './text.js';

const REFRESH_MS = 2_000;

// A group whose oldest unacknowledged message is older than this is shown as behind.
const BEHIND_MS = 60_000;

const NONE = '–';

const actions = new GroupActions(() => reporting(showDetails));
let groups = [];

const selected = () => new URLSearchParams(location.hash.slice(1)).get('group');
const number = (value) => value.toLocaleString('en');
const span = (millis) => (millis < 1_000 ? `${millis} ms` : duration(millis));

// The label and the style of its badge.
function state({ paused, shardsUnavailable, workerCount, lagMessages, lagMs, estimated }) {
  if (shardsUnavailable) {
    return [`${count(shardsUnavailable, 'shard')} unavailable`, 'lost'];
  }
  if (paused) {
    return ['paused', 'degraded'];
  }
  if (!workerCount) {
    return ['no workers', lagMessages ? 'degraded' : ''];
  }
  if (lagMs > BEHIND_MS) {
    return ['behind', 'degraded'];
  }
  return [lagMessages || estimated ? 'consuming' : 'caught up', 'healthy'];
}

function figure(column, content, attributes = {}) {
  return el('td', { class: 'number', 'data-column': column, ...attributes }, content);
}

function lagCells({ lagMessages, lagMs, estimated, inFlight, retrying }) {
  return [
    figure('lag', `${estimated ? '≈ ' : ''}${number(lagMessages)}`, { title: estimated && 'an estimate' }),
    figure('oldest', lagMessages ? span(lagMs) : NONE),
    figure('in-flight', number(inFlight)),
    figure('retrying', number(retrying)),
  ];
}

function channelsLink(pattern) {
  const search = `/console/channels#${new URLSearchParams({ search: pattern })}`;
  return el('a', { href: pattern.endsWith('*') ? search : channelLink(pattern) }, untrusted(pattern));
}

function groupRow(group) {
  const { name, deadLetters, deadLetterChannel } = group;
  const [label, style] = state(group);
  return el('tr', { 'data-group': name, 'aria-current': name === selected() && 'true' },
    el('th', { scope: 'row' }, el('a', { href: `#${new URLSearchParams({ group: name })}` }, untrusted(name)),
      group.webhook && el('span', { class: 'badge' }, 'webhook')),
    el('td', {}, channelsLink(group.channels)),
    el('td', { 'data-column': 'state' }, el('span', { class: `badge ${style}` }, label)),
    ...lagCells(group),
    figure('dead-letters',
      deadLetterChannel ? el('a', { href: channelLink(deadLetterChannel) }, number(deadLetters)) : NONE),
    figure('workers', number(group.workerCount)));
}

function showGroups() {
  const filter = byId('filter').value.toLowerCase();
  const shown = groups.filter(({ name, channels }) => `${name} ${channels}`.toLowerCase().includes(filter));
  const lag = shown.reduce((sum, group) => sum + group.lagMessages, 0);
  say(byId('summary'), `${count(shown.length, 'group')}, ${count(lag, 'message')} not acknowledged`);
  byId('group-table').hidden = !shown.length;
  byId('no-groups').hidden = groups.length > 0;
  update(byId('group-rows'), shown.map(groupRow));
}

function settings(group) {
  return [
    ['order', group.ordered ? 'each channel in order' : 'unordered'],
    ['lease', span(group.leaseMs)],
    ['attempts', group.attemptsMax ? number(group.attemptsMax) : 'until acknowledged'],
    ['backoff', `${span(group.backoffMinMs)} to ${span(group.backoffMaxMs)}`],
    ['dead-letter channel', group.deadLetterChannel || 'none'],
    ['webhook', group.url],
    ['created', utc(group.createdMs)],
    ['lost to retention', group.lost && count(group.lost, 'message')],
  ].filter(([, value]) => value)
    .map(([name, value]) => el('div', {}, el('dt', {}, name), el('dd', {}, untrusted(value))));
}

function shardRow(shard) {
  const answer = shard.problem
    ? [el('td', { class: 'bad wraps', colspan: 5 }, untrusted(shard.problem))]
    : [el('td', {}, shard.leader), ...lagCells(shard)];
  return el('tr', {}, el('th', { scope: 'row' }, String(shard.shard)), ...answer);
}

function workerRow({ name, node, inFlight }) {
  return el('tr', {},
    el('td', { class: 'wraps' }, untrusted(name)), el('td', {}, node), figure('in-flight', number(inFlight)));
}

function failingRow({ channel, serial, attempts, reason, problem, failedMs, retryMs }) {
  const wait = retryMs - Date.now();
  const button = (action, label, style) =>
    el('button', { class: `button small ${style}`, type: 'button', 'data-action': action }, label);
  return el('tr', { 'data-channel': channel, 'data-serial': serial },
    el('td', { class: 'wraps' }, el('a', { href: channelLink(channel, serial) }, untrusted(channel))),
    figure('serial', String(serial), { 'data-label': 'serial' }),
    figure('attempts', number(attempts), { 'data-label': 'attempts' }),
    el('td', { 'data-column': 'failed', 'data-label': 'last attempt' }, failedMs ? `failed ${utc(failedMs)}` : NONE),
    el('td', { class: 'wraps' }, untrusted(problem ? `its dead letter is not stored: ${problem}` : reason)),
    el('td', { 'data-label': 'next attempt' }, retryMs ? (wait < 1_000 ? 'now' : `in ${duration(wait)}`) : NONE),
    el('td', {}, el('span', { class: 'tools' }, button('retry', 'Retry', ''), button('skip', 'Skip', 'danger'))));
}

async function showDetails() {
  const name = selected();
  const group = groups.some((each) => each.name === name) ? await call('group', { name }) : null;
  if (name !== selected()) {
    return;
  }
  byId('details').hidden = !group;
  if (group) {
    actions.show(group);
    say(byId('group-name'), group.name);
    say(byId('worker-count'), number(group.workerCount));
    update(byId('settings'), settings(group));
    update(byId('shard-rows'), group.shards.map(shardRow));
    update(byId('worker-rows'), group.workers.map(workerRow));
    byId('failing').hidden = !group.failing.length;
    update(byId('failing-rows'), group.failing.map(failingRow));
  }
}

async function reporting(work) {
  let problem = '';
  try {
    await work();
  } catch (failure) {
    problem = explain(failure);
  }
  showText(byId('problem'), problem);
  document.body.classList.toggle('outdated', Boolean(problem));
}

byId('filter').oninput = showGroups;
window.addEventListener('hashchange', () => reporting(async () => {
  showGroups();
  await showDetails();
  byId('group-name').scrollIntoView({ block: 'nearest' });
}));

await openPage();

// Each refresh asks the leader of every shard, so a tab that nobody sees makes none.
for (;; await sleep(REFRESH_MS)) {
  if (!document.hidden) {
    await reporting(async () => {
      ({ groups } = await call('groups'));
      showGroups();
      await showDetails();
    });
  }
}
