// The table of nodes. Rows are updated in place, so that a button keeps its focus and does not lose a click.

import { authorization } from './credential.js';
import { byId, bytes, colourOf, count, duration, el, rate, say } from './dom.js';

const DAY_MS = 86_400_000;
const DRAIN_TIMEOUT_MS = 15_000;
const NONE = '–';

// Each cell is {text, tone, title}.

function disk(node) {
  if (!node.diskTotalBytes) {
    return { text: NONE };
  }
  const used = 1 - node.diskFreeBytes / node.diskTotalBytes;
  return {
    text: `${Math.round(used * 100)} % · ${bytes(node.diskFreeBytes)} free`,
    tone: used >= 0.9 ? 'bad' : used >= 0.8 && 'warn',
    title: `of ${bytes(node.diskTotalBytes)}`,
  };
}

function lag(node) {
  if (node.gateway || node.state !== 'alive') {
    return { text: NONE };
  }
  if (node.entriesMissing) {
    return { text: `copying ${count(node.entriesMissing, 'entry', 'entries')}`, tone: 'warn' };
  }
  return {
    text: count(node.lagEntries, 'entry', 'entries'),
    tone: node.lagEntries >= 10_000 && 'warn',
    title: node.lagShard && `behind the leader of ${node.lagShard}, as of the last gossip`,
  };
}

function version(node, usual) {
  return {
    text: node.version || NONE,
    tone: node.version && node.version !== usual && 'warn',
    title: node.featureLevel && `supports feature level ${node.featureLevel}`,
  };
}

function certificate(node, nowMs) {
  if (!node.certificateExpiresMs) {
    return { text: NONE };
  }
  const left = node.certificateExpiresMs - nowMs;
  return {
    text: left > 0 ? `${duration(left)} left` : 'expired',
    tone: left < 7 * DAY_MS ? 'bad' : left < 21 * DAY_MS && 'warn',
    title: new Date(node.certificateExpiresMs).toISOString(),
  };
}

function status(node) {
  const change = node.leaving ? 'leaving' : node.draining && 'draining';
  const text = node.state === 'alive' && change ? change : node.state;
  const tone = text === 'dead' || node.trouble ? 'bad' : text !== 'alive' && 'warn';
  return { text, tone, title: node.trouble };
}

function mostCommon(values) {
  const counts = new Map();
  values.forEach((value) => counts.set(value, (counts.get(value) ?? 0) + 1));
  return [...counts].sort(([, one], [, other]) => other - one)[0]?.[0];
}

// Answers what went wrong; empty: nothing.
async function requestDrain(name, undo) {
  try {
    const response = await fetch(`/console/drain?${new URLSearchParams({ node: name, undo })}`, {
      method: 'POST', headers: authorization(), signal: AbortSignal.timeout(DRAIN_TIMEOUT_MS),
    });
    return response.ok ? '' : await response.text();
  } catch {
    return 'No response. The request may have been carried out: check the state of the node.';
  }
}

function confirmDrain(name, undo) {
  const confirm = byId('drain-confirm');
  say(byId('drain-title'), undo ? `End the drain of ${name}?` : `Drain ${name}?`);
  say(byId('drain-text'), undo
    ? 'The node accepts clients and leads shards again.'
    : 'The node hands over its leaderships and sends its clients to other nodes. It keeps its replicas.');
  say(byId('drain-refused'), '');
  say(confirm, undo ? 'End the drain' : 'Drain');
  byId('drain-cancel').onclick = () => byId('drain').close();
  confirm.onclick = async () => {
    confirm.disabled = true;
    const problem = await requestDrain(name, undo);
    confirm.disabled = false;
    say(byId('drain-refused'), problem);
    if (!problem) {
      byId('drain').close();
    }
  };
  byId('drain').showModal();
}

class NodeRow {
  constructor(name) {
    this.swatch = el('i', { class: 'swatch' });
    this.button = el('button', { class: 'button small', type: 'button' });
    this.button.onclick = () => confirmDrain(name, this.draining);
    this.cells = ['place', 'state', 'replicas', 'disk', 'lag', 'rates', 'version', 'certificate']
      .map((column) => el('td', { 'data-column': column }));
    this.element = el('tr', { 'data-row': name },
      el('th', { scope: 'row' }, this.swatch, ' ', name), ...this.cells, el('td', {}, this.button));
  }

  show(node, state, usualVersion) {
    const { gateway } = node;
    [
      { text: gateway ? `${node.region} gateway` : `${node.region} / ${node.zone}` },
      status(node),
      { text: gateway ? NONE : node.replicas.toLocaleString('en') },
      disk(node),
      lag(node),
      { text: `${rate(node.publishedPerSecond)} / ${rate(node.deliveredPerSecond)}` },
      version(node, usualVersion),
      certificate(node, state.timeMs),
    ].forEach(({ text, tone, title }, index) => {
      say(this.cells[index], text);
      this.cells[index].className = tone || '';
      this.cells[index].title = title || '';
    });
    this.swatch.className = `swatch ${colourOf(state.regions, node.region)}`;
    this.draining = node.draining;
    say(this.button, node.draining ? 'End drain' : 'Drain');
    this.button.setAttribute('aria-label', `${this.button.textContent} ${node.name}`);
    this.button.disabled = node.state !== 'alive' || node.leaving;
  }
}

export class NodeTable {
  constructor(body) {
    this.body = body;
    this.rows = new Map();
  }

  show(state) {
    const nodes = state.regions.flatMap((region) => region.nodes.map((node) => ({ ...node, region: region.name })));
    const names = nodes.map((node) => node.name);
    if (names.join() !== [...this.rows.keys()].join()) {
      this.rows = new Map(names.map((name) => [name, this.rows.get(name) ?? new NodeRow(name)]));
      this.body.replaceChildren(...[...this.rows.values()].map((row) => row.element));
    }
    const usualVersion = mostCommon(nodes.map((node) => node.version).filter(Boolean));
    nodes.forEach((node) => this.rows.get(node.name).show(node, state, usualVersion));
  }
}
