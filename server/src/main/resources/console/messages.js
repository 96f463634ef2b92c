// The messages of one channel, newest first: a page of its history, to which the live tail adds.

import { call, explain, Refusal, sleep, stream } from './api.js';
import { confirmAction } from './confirm.js';
import { byId, el, say, utcInput } from './dom.js';
import { PublishForm } from './message-actions.js';
import { messageRow } from './message-row.js';
import { showText, untrusted } from './text.js';

// The live tail drops the oldest rows beyond this.
const ROWS_MAX = 200;
const PAGE_MESSAGES = 50;
const RETRY_MS = 1_000;
// The live tail does not report that a message was removed.
const RECHECK_MS = 3_000;

export class MessageBrowser {
  // `progressed` is told the channel and its last serial. `sought` is told the serial gone to; null: the newest.
  constructor({ progressed, sought }) {
    this.progressed = progressed;
    this.sought = sought;
    this.rows = [];
    this.view = new AbortController();
    this.form = new PublishForm((channel) => channel === this.channel && !this.live && this.show(null));
    this.actions = { expand: (row) => this.expand(row), remove: (serial) => this.remove(serial) };
    byId('tail').onclick = () => (this.live ? this.pause() : this.goTo(null));
    byId('older').onclick = () => this.show(this.oldest() - 1, [...this.newerPages, this.rows[0].serial]);
    byId('newer').onclick = () =>
      this.show(this.newerPages.at(-1) ?? this.rows[0].serial + PAGE_MESSAGES, this.newerPages.slice(0, -1));
    byId('purge').onclick = () => this.purge();
    byId('seek-form').onsubmit = (event) => {
      event.preventDefault();
      this.goTo(Number(byId('seek').value));
    };
    byId('time-form').onsubmit = (event) => {
      event.preventDefault();
      this.seek(utcInput(byId('seek-time')));
    };
    this.keepChecking();
  }

  goTo(serial) {
    this.show(serial);
    this.sought(serial);
  }

  // Shows the page whose top row is the first message at or after a time.
  async seek(sinceMs) {
    this.pause();
    const { signal } = this.view;
    try {
      const { serial } = await call('seek', { channel: this.channel, sinceMs });
      if (serial === null) {
        throw new Refusal(404, 'No message was published at or after that time.');
      }
      signal.throwIfAborted();
      this.goTo(serial);
    } catch (failure) {
      if (!signal.aborted) {
        showText(byId('messages-problem'), explain(failure));
      }
    }
  }

  open(channel, serial, follows) {
    this.follows = follows;
    this.rows = [];
    this.pause();
    byId('confirm').close();
    this.channel = channel;
    byId('no-channel').hidden = Boolean(channel);
    byId('browser').hidden = !channel;
    if (channel) {
      byId('channel-name').replaceChildren(untrusted(channel));
      byId('browser').scrollIntoView({ block: 'nearest' });
      this.form.open(channel);
      this.extent = null;
      this.render();
      this.goTo(serial);
    }
  }

  // Ends the live tail, and makes responses that are still to come obsolete.
  pause() {
    this.view.abort();
    this.view = new AbortController();
    this.setLive(false, 'paused');
  }

  // Shows the page that begins at a serial. With null it shows the newest page, and follows the channel.
  // `newerPages` has the first serial of each page that "Older" has passed, because gaps make their spans differ.
  async show(from, newerPages = []) {
    this.pause();
    this.newerPages = newerPages;
    const { signal } = this.view;
    try {
      const { rows, ...extent } = await call('messages', { channel: this.channel, from });
      signal.throwIfAborted();
      this.extent = extent;
      this.rows = rows;
      showText(byId('messages-problem'), '');
      this.render();
      if (from === null && this.follows) {
        await this.follow(signal);
      }
    } catch (failure) {
      if (!signal.aborted) {
        this.pause();
        showText(byId('messages-problem'), explain(failure));
      }
    }
  }

  // Reconnects after the last serial that it has, until it is stopped or refused. A new epoch reloads the page.
  async follow(signal) {
    this.setLive(true, 'connecting');
    while (!signal.aborted) {
      const request = { channel: this.channel, epoch: this.extent.epoch, after: this.extent.lastSerial };
      let reset = false;
      try {
        await stream('tail', request, signal, (event) => {
          reset ||= Boolean(event.reset);
          this.received(event);
        });
      } catch (failure) {
        if (failure instanceof Refusal && !failure.temporary) {
          throw failure;
        }
      }
      if (!signal.aborted) {
        this.setLive(true, 'reconnecting');
        await sleep(RETRY_MS);
      }
      if (reset && !signal.aborted) {
        this.show(null);
      }
    }
  }

  received({ epoch, rows, error }) {
    showText(byId('messages-problem'), error);
    if (rows) {
      this.setLive(true, 'live');
      this.extent.epoch = epoch;
    }
    if (rows?.length) {
      this.extent.lastSerial = Math.max(this.extent.lastSerial, rows.at(-1).serial);
      this.rows = [...rows.reverse(), ...this.rows].slice(0, ROWS_MAX);
      this.frame ??= requestAnimationFrame(() => {
        this.frame = null;
        this.render();
      });
    }
  }

  async expand(row) {
    try {
      const whole = await call('message', { channel: this.channel, epoch: this.extent.epoch, serial: row.serial });
      this.replace(row, whole);
    } catch (failure) {
      showText(byId('messages-problem'), explain(failure));
    }
  }

  remove(serial) {
    const request = { channel: this.channel, epoch: this.extent.epoch, serial };
    const text = `Readers of ${this.channel} get a gap in its place. This cannot be undone.`;
    confirmAction('Delete', `Delete message #${serial}?`, text, async () => {
      await call('delete', request);
      await this.recheck();
    });
  }

  async keepChecking() {
    for (;; await sleep(RECHECK_MS)) {
      if (!document.hidden) {
        // The live tail and the next page report a node that does not respond.
        await this.recheck().catch(() => {});
      }
    }
  }

  // Reads the shown messages again, and turns those that are gone into gaps.
  async recheck() {
    const { signal } = this.view;
    let unchecked = this.rows.filter((row) => !row.gap && !row.ephemeral);
    while (unchecked.length) {
      const { rows, firstSerial } = await call('messages', { channel: this.channel, from: unchecked[0].serial });
      if (signal.aborted) {
        return;
      }
      const lowest = Math.min(unchecked[0].serial, rows.at(-1)?.first ?? rows.at(-1)?.serial ?? 0);
      for (const row of unchecked.filter(({ serial }) => serial >= lowest || serial < firstSerial)) {
        const { serial } = row;
        const now = rows.find((each) => (each.first ?? each.serial) <= serial && serial <= each.serial);
        if (!now || now.gap) {
          this.replace(row, { first: serial, serial, gap: now?.gap ?? 'removed' });
        }
      }
      unchecked = unchecked.filter(({ serial }) => serial < lowest && serial >= firstSerial);
    }
  }

  purge() {
    const { epoch, lastSerial } = this.extent;
    const request = { channel: this.channel, epoch, before: lastSerial + 1 };
    const text = `This deletes every message of ${this.channel} up to #${lastSerial}, and cannot be undone.`;
    confirmAction('Delete', 'Purge the channel?', text, async () => {
      await call('purge', request);
      this.show(null);
    });
  }

  replace(row, replacement) {
    this.rows = this.rows.map((each) => (each === row ? replacement : each));
    this.render();
  }

  // The lowest serial that is shown.
  oldest() {
    const { first, serial, ephemeral } = this.rows.at(-1);
    return first ?? (ephemeral ? serial + 1 : serial);
  }

  setLive(live, state) {
    this.live = live;
    say(byId('tail'), live ? 'Pause' : 'Follow live');
    say(byId('tail-state'), state);
    byId('tail-state').className = `badge ${{ live: 'healthy', reconnecting: 'degraded' }[state] ?? ''}`;
  }

  render() {
    const { extent, rows } = this;
    const empty = !extent || extent.firstSerial > extent.lastSerial;
    const range = empty ? 'no messages' : `serials ${extent.firstSerial} to ${extent.lastSerial}`;
    say(byId('extent'), extent ? `${range} · shard ${extent.shard}` : '');
    byId('purge').disabled = empty;
    byId('older').disabled = !rows.length || this.oldest() <= extent.firstSerial;
    byId('newer').disabled = !rows.length || rows[0].serial >= extent.lastSerial;
    if (extent) {
      this.progressed(extent.channel, extent.lastSerial);
    }
    this.renderRows();
  }

  // Elements that stay are not touched, so that selections and scroll positions survive new messages.
  renderRows() {
    const list = byId('message-rows');
    const elements = this.rows.map((row) => (row.element ??= messageRow(row, this.actions)));
    if (this.extent && !elements.length) {
      elements.push(el('li', { class: 'gap quiet' }, 'No messages.'));
    }
    const wanted = new Set(elements);
    [...list.children].filter((element) => !wanted.has(element)).forEach((element) => element.remove());
    let next = list.firstChild;
    for (const element of elements) {
      if (element === next) {
        next = next.nextSibling;
      } else {
        list.insertBefore(element, next);
      }
    }
  }
}
