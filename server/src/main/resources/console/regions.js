// One card a region: its nodes, each with its state, leaders, sessions and memory.

import { colourOf, count, el, update } from './dom.js';

const MEBIBYTE = 1 << 20;

// Behind a reverse proxy the page has another port than any node, and the nodes' own addresses lead nowhere.
function isDirect(state) {
  const port = location.port || (location.protocol === 'https:' ? '443' : '80');
  return state.regions.some((region) => region.nodes.some((node) => node.edge.endsWith(`:${port}`)));
}

// Null if the browser cannot reach the node.
export function consoleLink(cluster, { name, edge }) {
  return isDirect(cluster) && edge
    ? el('a', { href: `${location.protocol}//${edge}/console`, rel: 'noreferrer' }, name)
    : null;
}

function nodeRow(node, cluster) {
  const state = node.state === 'alive' && node.draining ? 'draining' : node.state;
  const leaders = node.gateway ? '' : `${count(node.shardsLed, 'leader')} · `;
  const link = consoleLink(cluster, node) ?? node.name;
  return el('li', { class: `node ${state}`, 'data-node': node.name, title: node.trouble || `${node.name} is ${state}` },
    el('i', { class: 'dot' }),
    el('span', { class: 'node-name' }, link),
    el('span', { class: 'quiet' }, node.state === 'alive' && !node.draining
      ? `${leaders}${count(node.sessions, 'client')} · ${Math.round(node.rssBytes / MEBIBYTE)} MiB`
      : node.trouble || state));
}

function card(state, region) {
  return el('article', { class: `card region-card ${region.health} ${colourOf(state.regions, region.name)}`, 'data-region': region.name, 'data-health': region.health },
    el('header', {},
      el('h3', {}, el('i', { class: 'swatch' }), region.name),
      el('span', { class: `badge ${region.health}` }, region.health)),
    el('p', { class: 'figures' },
      el('b', {}, String(region.shardsLed)), ` ${region.shardsLed === 1 ? 'leader' : 'leaders'} `,
      el('b', {}, region.sessions.toLocaleString('en')), ` ${region.sessions === 1 ? 'client' : 'clients'}`),
    el('ul', { class: 'nodes' }, ...region.nodes.map((node) => nodeRow(node, state))));
}

export function showRegions(place, state) {
  const focused = place.querySelector('a:focus')?.href;
  update(place, state.regions.map((region) => card(state, region)));
  // A change of health replaces the whole card.
  [...place.querySelectorAll('a')].find(({ href }) => href === focused)?.focus({ preventScroll: true });
}
