// The participants of the current room. It offers what the user's role allows, and Skein enforces the same.
import { ErrorCode } from '@skein/client';
import { byId, coalesced, element, hideError, setChildren, showError } from './dom.js';
import { titleOf } from './sidebar.js';

const RANKS = { member: 1, moderator: 2, owner: 3 };
const MUTE_MS = 600_000;

export class People {
  #details;
  #pages = 1;
  #loads = 0;
  #closed = false;
  /** By what they show, so that an unchanged item keeps its focus. */
  #items = new Map();

  /** Reads the room again, once for a burst of changes. */
  refresh = coalesced(200, () => this.#closed || this.#load());

  constructor(rooms, channel, { changed, keepUnread, otherAuthor }) {
    Object.assign(this, { rooms, channel, changed, otherAuthor });
    byId('invite').onsubmit = (event) => {
      event.preventDefault();
      this.#change({ action: 'add', user: byId('invitee').value.trim().toLowerCase() });
      byId('invite').reset();
    };
    byId('leave').onclick = () => this.#change({ action: 'leave' });
    byId('mark-unread').onclick = () => {
      keepUnread();
      this.#change({ action: 'mark_unread' });
    };
    byId('more-people').onclick = () => this.#load(++this.#pages);
    this.#load();
  }

  get moderates() {
    return this.#rank >= RANKS.moderator;
  }

  close() {
    this.#closed = true;
    byId('people').hidden = true;
  }

  get #rank() {
    return RANKS[this.#details?.own?.role] ?? 0;
  }

  #change(change) {
    hideError();
    this.rooms.change(this.channel, change).then(this.refresh, showError);
  }

  async #load() {
    const load = ++this.#loads;
    const isCurrent = () => !this.#closed && load === this.#loads;
    try {
      const [details, present] = await Promise.all([this.rooms.describe(this.channel), this.#read({})]);
      const mayBan = details.direct || RANKS[details.own?.role] >= RANKS.moderator;
      const banned = mayBan ? await this.#read({ banned: true }) : { found: [] };
      if (isCurrent()) this.#draw(details, [...present.found, ...banned.found], present.after ?? banned.after);
    } catch (error) {
      // The room itself reports the user's removal.
      if (isCurrent() && error.code !== ErrorCode.notParticipant) showError(error);
    }
  }

  async #read(filter) {
    const found = [];
    let after;
    for (let page = 0; page === 0 || (after && page < this.#pages); page++) {
      const { participants, next } = await this.rooms.participants(this.channel, { ...filter, after });
      found.push(...participants);
      after = next;
    }
    return { found, after };
  }

  #draw(details, people, hasMore) {
    this.#details = details;
    // Somebody who has left a conversation can open it again, unless they are blocked.
    const other = details.direct && this.otherAuthor();
    if (other && !people.some(({ user }) => user === other)) people.push({ user: other, role: 'member' });
    this.#items = new Map(people.map((person) => {
      const key = JSON.stringify([person.user, person.role, person.mutedUntil, this.#rank]);
      return [key, this.#items.get(key) ?? this.#item(person)];
    }));
    setChildren(byId('participants'), [...this.#items.values()]);
    byId('title').textContent = titleOf(details);
    byId('invite').hidden = details.direct || !(details.open || this.moderates);
    byId('more-people').hidden = !hasMore;
    byId('people').hidden = false;
    this.changed();
  }

  #item({ user, role, mutedUntil }) {
    const button = (label, change) => element('button', {
      className: change.action, ariaLabel: `${label} ${user}`, onclick: () => this.#change({ ...change, user }),
    }, label);
    const isMember = role === 'member';
    const buttons = !role ? [button('Unban', { action: 'unban' })] : [
      button(mutedUntil ? 'Unmute' : 'Mute', { action: 'mute', muteMs: mutedUntil ? 0 : MUTE_MS }),
      button('Remove', { action: 'remove' }),
      button('Ban', { action: 'ban' }),
      this.#rank === RANKS.owner
        && button(isMember ? 'Promote' : 'Demote', { action: 'set_role', role: isMember ? 'moderator' : 'member' }),
    ];
    const note = [!isMember && (role ?? 'banned'), mutedUntil && 'muted'].filter(Boolean).join(', ');
    const { direct, own } = this.#details;
    if (direct && role && user !== own?.user) {
      return element('li', {}, element('bdi', {}, user), element('div', {}, button('Block', { action: 'ban' })));
    }
    const outranks = direct ? !role : this.moderates && this.#rank > (RANKS[role] ?? 0);
    return element('li', {}, element('bdi', {}, user), element('small', {}, note),
      outranks && element('div', {}, ...buttons));
  }
}
