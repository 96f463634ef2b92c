// The console: follows the node's state and has each part of the page show it. No framework, nothing from elsewhere.

import { Chart } from './charts.js';
import { askForKey, authorization } from './credential.js';
import { byId, clock, count, duration, el, milliseconds, rate, say, update } from './dom.js';
import { WorldMap } from './map.js';
import { showMoves } from './moves.js';
import { Namespaces } from './namespaces.js';
import { NodeTable } from './nodes.js';
import { openPage } from './page.js';
import { consoleLink, showRegions } from './regions.js';
import { isDevelopmentNode, showWelcome } from './welcome.js';

const map = new WorldMap(byId('map'));
const namespaces = new Namespaces(byId('namespaces'));
const nodes = new NodeTable(byId('node-rows'));
const STAGES = {
  forwarded: 'reaching the shard’s leader',
  proposed: 'waiting for a batch',
  synced: 'the leader’s disk',
  committed: 'the disks of a quorum',
  applied: 'getting its serial',
  answered: 'waiting for the publisher’s connection',
  delivered: 'from a subscriber’s node to its connection',
};
const percentiles = (name) => [['99th percentile', `${name}P99Ms`, 'series-d'], ['median', `${name}P50Ms`, 'series-a']];
const charts = [
  ['Messages a second', [
    ['delivered', 'deliveredPerSecond', 'series-a'], ['published', 'publishedPerSecond', 'series-b'],
  ], rate, 10],
  ['Clients', [['clients', 'sessions', 'series-c']], (value) => String(Math.round(value)), 4],
  ['Publish to acknowledgement', percentiles('ack'), milliseconds, 5],
  ['Publish to delivery', percentiles('delivery'), milliseconds, 5],
  ['Stages of a publish, 99th percentile', Object.entries(STAGES).map(([stage, meaning], index) =>
    [`${stage} (${meaning})`, `${stage}StageP99Ms`, `series-${'abcdefg'[index]}`]), milliseconds, 5],
].map((chart) => new Chart(byId('charts'), ...chart));
charts.at(-1).node.classList.add('wide');

// The last state, and when this page received it.
let last = null;

// ---- what is shown

function nextLoss({ regions, shards, shardsLostWith }) {
  const fatal = regions.filter(({ name, health }) => health !== 'lost' && shardsLostWith[name]).map(({ name }) => name);
  const most = Math.max(...fatal.map((name) => shardsLostWith[name]));
  const stopped = most === shards ? 'all shards' : `up to ${count(most, 'shard')}`;
  return fatal.length ? `, but losing ${fatal.join(' or ')} too would stop ${stopped}` : '';
}

// The one sentence on top: mood, headline, more.
function verdict(state) {
  const named = (health) => state.regions.filter((region) => region.health === health).map((region) => region.name).join(' and ');
  const { shards, shardsLed: led } = state;
  const leading = led === shards ? 'every shard is led' : `${count(shards - led, 'shard')} of ${shards} without a leader`;
  if (named('lost')) {
    const headline = `${named('lost')} out of reach`;
    return led === shards
      ? ['warn', `${headline}. Messages go on${nextLoss(state)}`, 'Every shard is led elsewhere.']
      : ['bad', headline, leading];
  }
  if (led < shards) {
    return ['warn', 'Electing', leading];
  }
  if (named('draining')) {
    return ['warn', `${named('draining')} draining`, leading];
  }
  if (named('degraded')) {
    return ['warn', `Not all nodes of ${named('degraded')} are healthy`, leading];
  }
  if (isDevelopmentNode(state)) {
    return ['good', 'Skein is running', 'One node, for development. Send it a first message.'];
  }
  const [first, second] = state.regions;
  const healthy = second ? `All ${state.regions.length} regions healthy` : `Region ${first.name} is healthy`;
  return ['good', healthy, `${count(shards, 'shard')}, ${leading}`];
}

function showEvents(events) {
  const entries = events.map((event) => el('li', { class: `event ${event.good ? 'good' : 'bad'}`, 'data-kind': event.kind },
    el('time', { datetime: new Date(event.timeMs).toISOString() }, clock(event.timeMs)), el('i', { class: 'dot' }), el('span', {}, event.text)));
  byId('events').replaceChildren(...(entries.length ? entries : [el('li', { class: 'quiet' }, 'Nothing since this node started.')]));
}

function showAge() {
  if (last && document.body.classList.contains('stale')) {
    const { state, receivedMs } = last;
    byId('verdict').className = 'verdict bad';
    say(byId('headline'), `No contact with ${state.node}. This page is ${duration(Date.now() - receivedMs)} old`);
    const links = state.regions.flatMap(({ nodes: all }) => all)
      .filter((node) => node.name !== state.node && node.state === 'alive')
      .map((node) => consoleLink(state, node)).filter(Boolean).flatMap((link) => [' ', link]);
    update(byId('more'), [new Text(links.length ? 'Open the console of' : 'The page keeps trying.'),
      ...links.map((part) => (part instanceof Node ? part : new Text(part)))]);
  }
}

function show(state) {
  last = { state, receivedMs: Date.now() };
  document.body.classList.remove('waiting', 'stale');
  const [mood, headline, more] = verdict(state);
  byId('verdict').className = `verdict ${mood}`;
  say(byId('headline'), headline);
  say(byId('more'), more);
  say(byId('cluster'), state.cluster);
  say(byId('node'), state.node);
  say(byId('live'), `live · ${clock(state.timeMs)}`);
  if (document.body.classList.toggle('development', isDevelopmentNode(state))) {
    showWelcome(state);
  } else {
    map.show(state);
  }
  showRegions(byId('regions'), state);
  nodes.show(state);
  say(byId('feature-level'), `feature level ${state.featureLevel}`);
  showMoves(state);
  namespaces.show(state);
  showEvents(state.events);
  charts.forEach((chart) => chart.show(state.lines));
}

// ---- following

// A node that was cut off ends nothing: without this the page would show the last it has heard for minutes.
const SILENCE_MS = 5_000;

// EventSource can't send a credential, so the stream is read by hand. Answers 'again' when there is another credential to try.
async function follow() {
  const headers = { accept: 'text/event-stream', ...authorization() };
  const silence = new AbortController();
  let patience = setTimeout(() => silence.abort(), SILENCE_MS);
  const response = await fetch('/console/state', { headers, cache: 'no-store', signal: silence.signal });
  if (response.status === 401) {
    clearTimeout(patience);
    await askForKey(await response.text());
    return 'again';
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    clearTimeout(patience);
    patience = setTimeout(() => silence.abort(), SILENCE_MS);
    text += part.value;
    const events = text.split('\n\n');
    text = events.pop();
    const newest = events.filter((event) => event.startsWith('data: {"')).at(-1);
    if (newest) {
      show(JSON.parse(newest.slice('data: '.length)));
    }
  }
  return 'ended';
}

await openPage();
setInterval(showAge, 1_000);
for (let pause = 500; ; pause = Math.min(8_000, pause * 2)) {
  const begun = Date.now();
  try {
    if (await follow() === 'again') {
      continue;
    }
  } catch {
    // The node is away: as below.
  }
  pause = Date.now() - begun > 10_000 ? 500 : pause;
  document.body.classList.add('stale');
  showAge();
  say(byId('live'), 'this node doesn’t answer');
  await new Promise((done) => setTimeout(done, pause * (0.5 + Math.random() / 2)));
}
