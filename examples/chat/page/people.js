// The participants of the current room, who of them is in it now, and what the user may do about each.
import { byId, element, setChildren } from './dom.js';

export const RANKS = { member: 1, moderator: 2, owner: 3 };
const MUTE_MS = 600_000;

export class People {
  pages = 1;
  /** By what they show, so that an unchanged item keeps its focus. */
  #items = new Map();

  constructor(skein, channel, change) {
    Object.assign(this, { skein, channel, change });
  }

  /** Resolves to a function that draws them. */
  async read(room) {
    const [present, banned, connections] = await Promise.all([
      this.#read({}),
      RANKS[room.own?.role] >= RANKS.moderator ? this.#read({ banned: true }) : { found: [] },
      // The data of an earlier chat has a namespace without presence.
      this.skein.presence(this.channel).catch(() => []),
    ]);
    const people = [...present.found, ...banned.found];
    // The other user of a conversation may have left it, until its next message.
    if (room.directWith && !people.some(({ user }) => user === room.directWith)) {
      people.push({ user: room.directWith, role: 'member' });
    }
    return () => this.#draw(room, people, new Set(connections.map(({ user }) => user)), present.after ?? banned.after);
  }

  async #read(filter) {
    const found = [];
    let after;
    for (let page = 0; page === 0 || (after && page < this.pages); page++) {
      const { participants, next } = await this.skein.rooms.participants(this.channel, { ...filter, after });
      found.push(...participants);
      after = next;
    }
    return { found, after };
  }

  #draw(room, people, online, hasMore) {
    this.#items = new Map(people.map((person) => {
      const key = JSON.stringify([person.user, person.role, person.mutedUntil, room.own?.role, room.blocking]);
      const item = this.#items.get(key) ?? this.#item(room, person);
      item.classList.toggle('online', online.has(person.user));
      return [key, item];
    }));
    setChildren(byId('participants'), [...this.#items.values()]);
    byId('more-people').hidden = !hasMore;
  }

  #item(room, person) {
    const { user, role, mutedUntil } = person;
    const note = [role !== 'member' && (role ?? 'banned'), mutedUntil && 'muted'].filter(Boolean).join(', ');
    const buttons = this.#choices(room, person).map(([label, change, question]) => element('button', {
      className: change.action,
      ariaLabel: `${label} ${user}`,
      onclick: () => this.change({ ...change, user }, question),
    }, label));
    return element('li', {}, element('bdi', {}, user), element('small', {}, note),
      buttons.length > 0 && element('div', {}, ...buttons));
  }

  /** Each has a label, a change, and perhaps a question to confirm. */
  #choices({ direct, blocking, own }, { user, role, mutedUntil }) {
    const rank = RANKS[own?.role] ?? 0;
    if (direct) {
      return user === own?.user ? [] : [blocking ? ['Unblock', { action: 'unban' }] : ['Block', { action: 'ban' }]];
    }
    if (rank < RANKS.moderator || rank <= RANKS[role]) return [];
    if (!role) return [['Unban', { action: 'unban' }]];
    const isMember = role === 'member';
    return [
      [mutedUntil ? 'Unmute' : 'Mute', { action: 'mute', muteMs: mutedUntil ? 0 : MUTE_MS }],
      ['Remove', { action: 'remove' }, `Remove ${user} from this room?`],
      ['Ban', { action: 'ban' }, `Ban ${user} from this room?`],
      ...(rank === RANKS.owner ? [
        [isMember ? 'Promote' : 'Demote', { action: 'set_role', role: isMember ? 'moderator' : 'member' }],
        ['Make owner', { action: 'hand_over' }, `Make ${user} the owner, and yourself a moderator?`],
      ] : []),
    ];
  }
}
