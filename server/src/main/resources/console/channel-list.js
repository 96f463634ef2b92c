// The channels of one namespace, in pages, in the order of their names.

import { call, explain } from './api.js';
import { byId, count, el, say } from './dom.js';
import { showText, untrusted } from './text.js';

const TYPING_PAUSE_MS = 200;

export function channelLink(channel, serial) {
  return `/console/channels#${new URLSearchParams(serial ? { channel, serial } : { channel })}`;
}

export class ChannelList {
  constructor(namespaces, namespace, search) {
    this.rows = new Map();
    this.version = 0;
    this.namespaces = namespaces;
    byId('namespace').append(...namespaces.map((name) => el('option', { selected: name === namespace }, name)));
    byId('search').value = search;
    byId('namespace').onchange = () => this.show(['']);
    byId('search').oninput = () => {
      this.invalidate();
      this.typing = setTimeout(() => this.show(['']), TYPING_PAUSE_MS);
    };
    byId('search-form').onsubmit = (event) => {
      event.preventDefault();
      this.show(['']);
    };
    byId('list-previous').onclick = () => this.show(this.starts.slice(0, -1));
    byId('list-next').onclick = () => this.show([...this.starts, this.next]);
    if (namespace) {
      this.show(['']);
    } else {
      showText(byId('list-note'), 'The cluster has no namespace.');
    }
  }

  select(channel) {
    this.selected = channel;
    this.rows.forEach((row, name) => row.setAttribute('aria-current', name === channel));
  }

  update(channel, lastSerial) {
    if (this.rows.has(channel)) {
      say(this.rows.get(channel).lastChild, lastSerial.toLocaleString('en'));
    } else if (lastSerial > 0 && this.wasEmpty === channel && this.starts) {
      this.show(this.starts);
    }
    this.wasEmpty = lastSerial ? null : channel;
  }

  // Marks the list as outdated, and makes the searches that have begun obsolete.
  invalidate() {
    clearTimeout(this.typing);
    byId('list-previous').disabled = true;
    byId('list-next').disabled = true;
    byId('channel-rows').setAttribute('aria-busy', true);
    return ++this.version;
  }

  // `starts` has the starting point of each page up to the wanted one. A node runs only a few searches at a time, so a
  // new one waits for the previous request, and replaces those that are waiting.
  show(starts) {
    const version = this.invalidate();
    const search = byId('search').value.trim();
    const named = this.namespaces.find((name) => search.startsWith(`${name}:`));
    if (named) {
      byId('namespace').value = named;
    }
    const request = { namespace: byId('namespace').value, search, after: starts.at(-1) };
    this.running = (this.running ?? Promise.resolve()).then(async () => {
      let page = { channels: [], next: null, unavailableShards: [] };
      let problem = '';
      try {
        page = await this.search(request, version) ?? page;
      } catch (failure) {
        problem = explain(failure);
      }
      if (version === this.version) {
        this.render(request, starts, page, problem);
      }
    });
  }

  // One request examines a limited number of names, so a search for a rare one takes several.
  async search(request, version) {
    const unavailable = new Set();
    for (let { after } = request; version === this.version;) {
      const page = await call('channels', { ...request, after });
      page.unavailableShards.forEach((shard) => unavailable.add(shard));
      if (page.channels.length || page.next === null) {
        return { ...page, unavailableShards: [...unavailable] };
      }
      after = page.next;
      showText(byId('list-note'), `Searching; no match up to ${after}`);
    }
    return null;
  }

  render({ namespace, search }, starts, { channels, next, unavailableShards }, problem) {
    this.starts = starts;
    this.next = next;
    this.rows = new Map(channels.map(({ channel, lastSerial }) => [channel,
      el('a', { href: channelLink(channel), 'data-channel': channel },
        untrusted(channel.slice(namespace.length + 1)), el('span', {}, lastSerial.toLocaleString('en')))]));
    byId('channel-rows').replaceChildren(...[...this.rows.values()].map((row) => el('li', {}, row)));
    byId('channel-rows').setAttribute('aria-busy', false);
    byId('channel-rows').scrollTop = 0;
    this.select(this.selected);
    const missing = unavailableShards.length;
    showText(byId('list-problem'),
      missing ? `The list is incomplete: ${count(missing, 'shard')} did not respond.` : problem);
    const empty = starts.length > 1 ? 'No more channels.' : search ? 'No channel matches.' : 'No channel has messages.';
    showText(byId('list-note'), channels.length || problem ? '' : empty);
    say(byId('list-page'), `page ${starts.length}`);
    byId('list-previous').disabled = starts.length === 1;
    byId('list-next').disabled = next === null;
    this.offerUnlisted(search.startsWith(`${namespace}:`) ? search : `${namespace}:${search}`);
  }

  // A channel exists as soon as it is used, so one that is not listed can be opened too.
  offerUnlisted(channel) {
    const link = byId('open-unlisted');
    link.hidden = /[:*]$/.test(channel) || this.rows.has(channel);
    link.href = channelLink(channel);
    link.replaceChildren('Open ', untrusted(channel));
  }
}
