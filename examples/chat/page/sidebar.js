// The user's rooms by latest activity. Skein keeps the list, its last messages and its unread counts.
import { nameOf, NAMESPACE } from '../rules.js';
import { byId, element, setChildren, showError } from './dom.js';
import { textOf } from './row.js';

export const hashOf = (channel) => `#${encodeURIComponent(nameOf(channel))}`;
export const titleOf = ({ channel, direct, directWith = 'nobody' }) => (
  direct ? `@ ${directWith}` : `# ${nameOf(channel)}`);

export class Sidebar {
  /** By channel. They are updated in place, so that a new message takes away neither the focus nor a click. */
  #links = new Map();
  #current;

  constructor(skein, changed) {
    const onUpdate = () => {
      this.#draw();
      changed();
    };
    this.list = skein.watchRooms(NAMESPACE, { onUpdate, onError: showError });
    this.list.ready.then(() => this.select(this.#current), () => {});
    byId('more-rooms').onclick = () => this.list.loadMore().catch(showError);
  }

  find(channel) {
    return this.list.snapshot.rooms.find((room) => room.channel === channel);
  }

  select(channel) {
    this.#current = channel;
    this.#draw();
    if (this.find(channel)?.markedUnread) this.list.markRead(channel).catch(showError);
  }

  #draw() {
    const { rooms, hasMore, partial } = this.list.snapshot;
    this.#links = new Map(rooms.map((room) => [room.channel, this.#link(room)]));
    setChildren(byId('rooms'), [...this.#links.values()]);
    byId('more-rooms').hidden = !hasMore;
    byId('partial').hidden = !partial;
  }

  #link(room) {
    const { channel, open, direct, lastMessage: last, unread, moreUnread, markedUnread } = room;
    const link = this.#links.get(channel) ?? element('a', { href: hashOf(channel) },
      ...['title', 'kind', 'badge', 'last'].map((className) => element('span', { className })));
    const [title, kind, badge, preview] = link.children;
    const isCurrent = channel === this.#current;
    link.ariaCurrent = isCurrent;
    title.textContent = titleOf(room);
    kind.textContent = open || direct ? '' : 'private';
    badge.textContent = unread && !isCurrent ? `${unread}${moreUnread ? '+' : ''}` : markedUnread ? 'new' : '';
    preview.textContent = last ? `${last.author?.user ?? 'system'}: ${textOf(last) || '…'}` : '';
    return link;
  }
}
