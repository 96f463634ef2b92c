// The open channel's messages with their changes applied, newest first, beside the raw history.

import { call, explain, sleep } from './api.js';
import { byId, el, update } from './dom.js';
import { foldedRow } from './message-row.js';
import { showText } from './text.js';

// The least time between two reads that a busy channel causes.
const REFRESH_MS = 1_000;
// A backend's deletion and an expiry add no serial, so the live tail does not report them. They need polling.
const POLL_MS = 3_000;

function read(channel, before) {
  return call('folded', { channel, before }).catch((failure) => ({ rows: [], problem: explain(failure) }));
}

export class FoldedHistory {
  constructor(remove) {
    this.remove = remove;
    this.version = 0;
    byId('folded-older').onclick = () => this.show([...this.pages, this.older]);
    byId('folded-newer').onclick = () => this.show(this.pages.slice(0, -1));
    setInterval(() => this.poll(), POLL_MS);
  }

  // With null, it is hidden.
  open(channel) {
    this.channel = channel;
    byId('folded').hidden = !channel;
    byId('raw-title').hidden = !channel;
    byId('folded-rows').replaceChildren();
    this.show([]);
  }

  // Shows the page that begins at a serial; with null, the newest.
  seek(serial) {
    this.show(serial ? [serial + 1] : []);
  }

  // Reads the page again. Calls that come during a read or the pause after it cause one more read.
  async refresh() {
    this.outdated = true;
    while (this.outdated && !this.refreshing) {
      this.outdated = false;
      this.refreshing = true;
      await this.show(this.pages);
      await sleep(REFRESH_MS);
      this.refreshing = false;
    }
  }

  // `pages` has the `before` of each page that "Older" has reached.
  async show(pages) {
    const version = ++this.version;
    this.pages = pages;
    this.idle = false;
    if (this.channel) {
      const page = await read(this.channel, pages.at(-1));
      if (version === this.version) {
        this.end = page.rows.length ? page.rows[0].serial + 1 : pages.at(-1);
        this.render(page);
      }
    }
  }

  // Reads the page again up to its newest message, so that no new ones appear while the live tail is paused.
  async poll() {
    if (this.idle && !document.hidden) {
      const { version } = this;
      this.idle = false;
      const page = await read(this.channel, this.end);
      if (version === this.version) {
        this.render(page);
      }
    }
  }

  render({ rows, before, problem }) {
    this.idle = true;
    this.older = before;
    showText(byId('folded-problem'), problem);
    byId('folded-older').disabled = !before;
    byId('folded-newer').disabled = !this.pages.length;
    const empty = el('li', { class: 'gap quiet' }, before ? 'No messages on this page.' : 'No messages.');
    update(byId('folded-rows'), rows.length || problem ? rows.map((row) => foldedRow(row, this.remove)) : [empty]);
  }
}
