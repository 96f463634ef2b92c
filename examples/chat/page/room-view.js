// The room or thread on the screen. Only that one is open: the sidebar needs no subscription to the others.
import { ErrorCode } from '@skein/client';
import { hashOf } from './address.js';
import { composeIn, edit, stopComposing } from './composer.js';
import { Details } from './details.js';
import { byId, coalesced } from './dom.js';
import { draftOf } from './drafts.js';
import { hideBanner, showError } from './errors.js';
import { drawHint, drawMessages, drawUnsent, itemOf } from './messages.js';
import { textOf } from './row.js';
import { follow, isFollowing, isNearEnd, isNearTop, scrollTo, stopFollowing } from './scrolling.js';
import { focus } from './selection.js';
import { titleOf } from './sidebar.js';
import { Typing } from './typing.js';

const ENDINGS = {
  leave: (room) => `You have left ${room}.`,
  remove: (room) => `You were removed from ${room}.`,
  ban: (room) => `You were banned from ${room}.`,
  delete: (room) => `${room} was deleted.`,
};

export class RoomView {
  /** The user is not in this room. */
  isRefused = false;
  /** Of the last message that it has received, so that only a later invitation opens the room again. */
  lastSerial = 0;
  #room;
  #details;
  #loading;
  #ending = (room) => `You are not in ${room}.`;
  #keepsUnread = false;
  #closing = new AbortController();

  redraw = coalesced(0, () => {
    if (!this.#room) return;
    const { channel, thread } = this.address;
    const pending = this.skein.pending()
      .filter((message) => message.channel === channel && message.thread === thread && !message.change);
    drawUnsent(draftOf(channel, thread).unsent, this.redraw);
    drawMessages(this.#room, pending, { user: this.user, edit, ...this.#details.forRows });
    byId('typing').textContent = this.typing.text;
    this.markRead();
  });

  // Each marker is a write, so a busy room gets at most one a second from each reader.
  markRead = coalesced(1_000, () => this.#markSeen());

  /** `listed` returns the room's entry in the sidebar. */
  constructor(skein, address, user, listed) {
    Object.assign(this, { skein, address, user, listed });
    this.typing = new Typing(skein, address.channel, user, this.redraw);
    byId('notice').hidden = true;
    this.#start();
  }

  /** Loads the next page in the direction of the scrolling. */
  scrolled() {
    if (!this.#room) return;
    if (isNearEnd() && this.#room.hasNewer) {
      stopFollowing();
      this.#load(() => this.#room.loadNewer());
    } else if (isNearTop() && !isNearEnd()) {
      this.loadOlder();
    }
    drawHint(this.#room);
    this.markRead();
  }

  loadOlder() {
    this.#load(() => this.#room?.loadOlder());
  }

  async showLatest() {
    if (this.#room?.hasNewer) await this.#room.jump().catch(showError);
    follow();
    this.redraw();
  }

  close() {
    this.#markSeen();
    this.#closing.abort();
    this.#details?.close();
    this.#room = undefined;
    stopComposing();
    hideBanner();
    drawUnsent([]);
    drawMessages({ messages: [] }, []);
    byId('typing').textContent = '';
    byId('thread').hidden = true;
  }

  #load(load) {
    this.#loading ??= load()?.catch(showError).finally(() => (this.#loading = undefined));
  }

  /** On a phone, the details cover the messages. */
  #markSeen() {
    const isSeen = !document.hidden && byId('scroller').checkVisibility() && isFollowing() && !this.#keepsUnread;
    if (!isSeen || !this.#room || this.skein.status.state !== 'connected') return;
    // A mention in another thread stays unread until it is followed.
    const mention = this.listed()?.firstMention;
    const limit = mention && mention.thread !== this.address.thread ? mention.around - 1 : Infinity;
    this.#room.markRead(Math.min(limit, this.#room.messages.at(-1)?.serial ?? 0)).catch(() => {});
  }

  /** Without a connection, opening times out. */
  #start() {
    this.#open().catch((error) => (error.temporary ? this.#start() : this.#failed(error)));
  }

  async #open() {
    const { skein, user, typing, address: { channel, thread, around, at } } = this;
    const refresh = () => this.#details?.refresh();
    const room = await skein.openRoom(channel, {
      user,
      thread,
      ...(around ? { around } : at ? { at: new Date(at) } : { firstUnread: true }),
      signal: this.#closing.signal,
      onUpdate: this.redraw,
      onMessage: (message) => this.#received(message),
      onRoomChange: refresh,
      onJoin: refresh,
      onLeave: refresh,
      onError: (error) => this.#failed(error),
    });
    this.#room = room;
    this.#details = new Details(skein, channel, { changed: this.redraw, keepUnread: () => (this.#keepsUnread = true) });
    const actions = { redraw: this.redraw, showLatest: () => this.showLatest() };
    composeIn({ room, typing, draft: draftOf(channel, thread) }, actions);
    if (thread) this.#showParent();
    follow();
    drawMessages(room, [], { user, edit, ...this.#details.forRows });
    const anchor = itemOf(room.anchor);
    if (anchor) scrollTo(anchor);
    if (anchor && around) focus(anchor);
    this.redraw();
  }

  async #showParent() {
    const { channel, thread } = this.address;
    byId('back').href = hashOf(channel, { around: thread });
    byId('thread').hidden = false;
    const page = await this.skein.foldedHistory(channel, { before: thread + 1, limit: 1 }).catch(() => undefined);
    const parent = page?.messages.find(({ serial }) => serial === thread);
    if (!this.#room) return;
    byId('parent').textContent = parent
      ? `${parent.author?.user ?? 'system'}: ${textOf(parent)}`
      : 'The first message of this thread is not available.';
  }

  #received(message) {
    const { change, author } = message;
    this.lastSerial = message.serial || this.lastSerial;
    const { action, user = author?.user } = change?.room ?? {};
    if (action in ENDINGS && (user === this.user || action === 'delete')) this.#ending = ENDINGS[action];
    if (change && change.target === this.address.thread && change.kind !== 'read') this.#showParent();
    if (this.#details?.forRows.pins.includes(change?.target) && change.kind !== 'read') this.#details.refresh();
    this.typing.received(message);
  }

  #failed(error) {
    if (this.#closing.signal.aborted) return;
    this.isRefused = error.code === ErrorCode.notParticipant;
    if (!this.isRefused) return showError(error);
    const textContent = this.#ending(titleOf(this.#details?.room ?? this.address));
    this.close();
    Object.assign(byId('notice'), { textContent, hidden: false });
  }
}
