// The user's rooms by latest activity. Skein keeps the list, its last messages and its unread counts.
import { nameOf, NAMESPACE } from '../rules.js';
import { hashOf } from './address.js';
import { byId, coalesced, element, setChildren } from './dom.js';
import { showError } from './errors.js';
import { textOf } from './row.js';

export const titleOf = ({ channel, direct, directWith = 'nobody' }) => (
  direct ? `@ ${directWith}` : `# ${nameOf(channel)}`);

function badgeOf({ mentions, unread, moreUnread, markedUnread, silenced, own, lastMessage }, isCurrent) {
  if (mentions > 0) return `@${mentions}`;
  if (markedUnread) return 'new';
  if (isCurrent || silenced) return '';
  if (unread > 0) return `${unread}${moreUnread ? '+' : ''}`;
  // Messages from before the user joined are not unread, but the room is.
  return own?.read === 0 && lastMessage && lastMessage.author?.user !== own.user && !lastMessage.imported ? 'new' : '';
}

export class Sidebar {
  /** By channel. They are updated in place, so that a new message takes away neither the focus nor a click. */
  #links = new Map();
  #current;

  constructor(skein, changed) {
    const drawTotals = coalesced(1_000, async () => {
      const { unread = 0, mentions = 0 } = await skein.rooms.totals(NAMESPACE).catch(() => ({}));
      document.title = `${mentions ? `(@${mentions}) ` : unread ? `(${unread}) ` : ''}Skein chat`;
    });
    const onUpdate = () => {
      this.#draw();
      drawTotals();
      changed();
    };
    this.list = skein.watchRooms(NAMESPACE, { onUpdate, onError: showError });
    this.list.ready.then(() => this.select(this.#current), () => {});
    byId('all-read').onclick = () => skein.rooms.markAllRead(NAMESPACE).catch(showError);
    byId('more-rooms').onclick = () => this.list.loadMore().catch(showError);
  }

  find(channel) {
    return this.list.snapshot.rooms.find((room) => room.channel === channel);
  }

  select(channel) {
    this.#current = channel;
    this.#draw();
    this.#links.get(channel)?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  }

  #draw() {
    const { rooms, hasMore, partial } = this.list.snapshot;
    this.#links = new Map(rooms.map((room) => [room.channel, this.#link(room)]));
    setChildren(byId('rooms'), [...this.#links.values()]);
    byId('more-rooms').hidden = !hasMore;
    byId('partial').hidden = !partial;
    const { mentions = 0, firstMention, favorite = false, silenced = false } = this.find(this.#current) ?? {};
    Object.assign(byId('mention'), {
      hidden: !firstMention,
      href: firstMention ? hashOf(this.#current, firstMention) : '',
      textContent: `${mentions} unread mention${mentions === 1 ? '' : 's'}`,
    });
    byId('favorite').checked = favorite;
    byId('silenced').checked = silenced;
  }

  #link(room) {
    const { channel, open, direct, lastMessage: last, favorite, silenced } = room;
    const link = this.#links.get(channel) ?? element('a', { href: hashOf(channel) },
      ...['title', 'kind', 'badge', 'last'].map((className) => element('span', { className })));
    const [title, kind, badge, preview] = link.children;
    const isCurrent = channel === this.#current;
    link.ariaCurrent = isCurrent;
    title.textContent = titleOf(room);
    kind.textContent = [favorite && '★', !open && !direct && 'private', silenced && 'silenced']
      .filter(Boolean).join(' ');
    badge.textContent = badgeOf(room, isCurrent);
    preview.textContent = last ? `${last.author?.user ?? 'system'}: ${textOf(last) || '…'}` : '';
    return link;
  }
}
