// The room on the screen. Only that one is open: the sidebar needs no subscription to the others.
import { ErrorCode } from '@skein/client';
import { composeIn, edit, stopComposing } from './composer.js';
import { byId, coalesced, showError } from './dom.js';
import { drawMessages, isAtEnd, scrollToEnd } from './messages.js';
import { People } from './people.js';
import { Typing } from './typing.js';

/** What the user has not sent, by channel. */
const drafts = new Map();

export class RoomView {
  /** The user is not in this room. */
  isRefused = false;
  #room;
  #people;
  #loadingOlder;
  #keepsUnread = false;
  #closing = new AbortController();

  redraw = coalesced(0, () => {
    if (!this.#room) return;
    const pending = this.skein.pending().filter(({ channel, change }) => channel === this.channel && !change);
    drawMessages(this.#room, pending, { user: this.user, moderates: this.#people.moderates }, edit);
    byId('typing').textContent = this.typing.text;
    this.markRead();
  });

  // Each marker is a write, so a busy room gets at most one a second from each reader.
  markRead = coalesced(1_000, () => this.#markSeen());

  constructor(skein, channel, user) {
    Object.assign(this, { skein, channel, user, typing: new Typing(skein, channel, user, this.redraw) });
    byId('notice').hidden = true;
    this.#start();
  }

  loadOlder() {
    this.#loadingOlder ??= this.#room?.loadOlder().catch(showError).finally(() => (this.#loadingOlder = undefined));
  }

  close() {
    this.#markSeen();
    this.#closing.abort();
    this.#people?.close();
    this.#room = undefined;
    stopComposing();
    drawMessages({ messages: [] }, []);
    byId('typing').textContent = '';
  }

  #markSeen() {
    const isSeen = !document.hidden && isAtEnd() && !this.#keepsUnread;
    if (isSeen && this.skein.status.state === 'connected') this.#room?.markRead().catch(() => {});
  }

  /** Without a connection, opening times out. */
  #start() {
    this.#open().catch((error) => (error.temporary ? this.#start() : this.#failed(error)));
  }

  async #open() {
    const { skein, channel, user, typing } = this;
    this.#room = await skein.openRoom(channel, {
      user,
      signal: this.#closing.signal,
      everyChange: false,
      onUpdate: this.redraw,
      onMessage: (message) => typing.received(message),
      onRoomChange: () => this.#people?.refresh(),
      onError: (error) => this.#failed(error),
    });
    this.#people = new People(skein.rooms, channel, {
      changed: this.redraw,
      keepUnread: () => (this.#keepsUnread = true),
      otherAuthor: () => this.#room?.messages.find(({ author }) => author && author.user !== user)?.author.user,
    });
    if (!drafts.has(channel)) drafts.set(channel, { text: '' });
    composeIn({ room: this.#room, typing, draft: drafts.get(channel) }, this.redraw);
    scrollToEnd();
    this.redraw();
  }

  #failed(error) {
    if (this.#closing.signal.aborted) return;
    this.isRefused = error.code === ErrorCode.notParticipant;
    if (!this.isRefused) return showError(error);
    this.close();
    byId('notice').hidden = false;
  }
}
