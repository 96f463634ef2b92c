// The panel beside a room: its people, pins and settings. It offers what the user's role allows, and Skein enforces it.
import { ErrorCode } from '@skein/client';
import { hashOf } from './address.js';
import { restrict } from './composer.js';
import { byId, coalesced, confirmed, element } from './dom.js';
import { hideBanner, showBanner, showError } from './errors.js';
import { People, RANKS } from './people.js';
import { textOf, timeOf } from './row.js';
import { post } from './session.js';
import { titleOf } from './sidebar.js';

const CONFLICTS = {
  add: 'That user is banned here, or does not want to be added.',
  leave: 'You are the last owner. Make somebody else the owner, or delete the room.',
};

/** On a phone, the panel takes the place of the messages. */
export function showDetails(shown) {
  byId('details').ariaPressed = byId('chat').classList.toggle('details', shown);
}

export class Details {
  /** As `describe` has returned it. */
  room;
  #people;
  #loads = 0;
  #closed = false;
  #muteEnds;

  /** Reads the room again, once for a burst of changes. */
  refresh = coalesced(200, () => this.#closed || this.#load());

  constructor(skein, channel, { changed, keepUnread }) {
    Object.assign(this, { skein, channel, changed });
    this.#people = new People(skein, channel, (change, question) => this.change(change, question));
    const on = (id, change, question) => (byId(id).onclick = () => this.change(change, question?.(titleOf(this.room))));
    on('leave', { action: 'leave' });
    on('stay-out', { action: 'leave', stayOut: true }, (room) => `Leave ${room}, and let nobody add you again?`);
    on('delete-room', { action: 'delete' }, (room) => `Delete ${room} and all its messages, for everybody?`);
    byId('mark-unread').onclick = () => {
      keepUnread();
      this.change({ action: 'mark_unread' });
    };
    const update = (settings) => this.change({ action: 'update', ...settings, expectedVersion: this.room.version });
    byId('slow-mode').onchange = ({ target }) => update({ slowModeMs: Number(target.value) });
    byId('moderators-only').onchange = ({ target }) => update({ moderatorsOnly: target.checked });
    byId('favorite').onchange = ({ target }) => this.change({ action: 'prefer', favorite: target.checked });
    byId('silenced').onchange = ({ target }) => this.change({ action: 'prefer', silenced: target.checked });
    byId('invite').onsubmit = (event) => this.#invite(event);
    byId('jump').onsubmit = (event) => {
      event.preventDefault();
      location.hash = hashOf(channel, { at: new Date(`${byId('date').value}T00:00`).getTime() });
    };
    byId('more-people').onclick = () => this.#load(++this.#people.pages);
    this.#load();
  }

  /** What a message's buttons depend on. */
  get forRows() {
    const moderates = RANKS[this.room?.own?.role] >= RANKS.moderator;
    const { direct = false, pins = [] } = this.room ?? {};
    return { moderates, mayPin: moderates || direct, pins, changeRoom: (change) => this.change(change) };
  }

  /** Resolves to whether it was made. With a question, the user confirms it first. */
  async change(change, question) {
    if (question && !await confirmed(question)) return false;
    hideBanner();
    const refused = (error) => showError(error, { [ErrorCode.roomConflict]: CONFLICTS[change.action] });
    const receipt = await this.skein.rooms.change(this.channel, change).catch(refused);
    this.refresh();
    return Boolean(receipt);
  }

  close() {
    this.#closed = true;
    clearTimeout(this.#muteEnds);
    byId('people').hidden = true;
    showDetails(false);
  }

  async #invite(event) {
    event.preventDefault();
    const user = byId('invitee').value.trim().toLowerCase();
    byId('invite').reset();
    if (await this.change({ action: 'add', user }) && (await post('/known', { user }).catch(() => true)) === false) {
      showBanner(`Nobody has signed in as ${user} yet. Whoever does will be in this room.`);
    }
  }

  async #load() {
    const { skein, channel } = this;
    const load = ++this.#loads;
    const isCurrent = () => !this.#closed && load === this.#loads;
    try {
      const room = await skein.rooms.describe(channel);
      const [drawPeople, pinned] = await Promise.all([
        this.#people.read(room),
        room.pins.length > 0 ? skein.foldedHistory(channel, { pinned: true, limit: 100 }) : { messages: [] },
      ]);
      if (!isCurrent()) return;
      drawPeople();
      this.#draw(room, pinned.messages);
    } catch (error) {
      // The room itself reports the user's removal.
      if (isCurrent() && error.code !== ErrorCode.notParticipant && !error.temporary) showError(error);
    }
  }

  #draw(room, pinned) {
    const before = this.room;
    this.room = room;
    const { moderates } = this.forRows;
    this.#drawStanding(before, room, moderates);
    byId('title').textContent = titleOf(room);
    byId('invite').hidden = room.direct || !(room.open || moderates);
    byId('rules').hidden = !moderates;
    byId('slow-mode').value = room.slowModeMs;
    byId('moderators-only').checked = room.moderatorsOnly;
    byId('stay-out').hidden = room.direct;
    byId('delete-room').hidden = room.own?.role !== 'owner';
    byId('pins').replaceChildren(...pinned.map((message) => element('li', {},
      element('a', { href: hashOf(room.channel, { thread: message.thread, around: message.serial }) },
        `${message.author?.user ?? 'system'}: ${textOf(message)}`))));
    byId('people').hidden = false;
    this.changed();
  }

  /** Tells the user what they may do, and what has changed about that. */
  #drawStanding(before, { own: { role, mutedUntil } = {}, blocked, directWith, moderatorsOnly }, moderates) {
    if (before?.own?.mutedUntil && !mutedUntil) hideBanner();
    if (before && role && before.own?.role !== role) showBanner(`Your role here is now ${role}.`);
    clearTimeout(this.#muteEnds);
    if (mutedUntil) this.#muteEnds = setTimeout(this.refresh, Math.min(Math.max(mutedUntil - Date.now(), 1e3), 1e9));
    restrict(blocked ? `${directWith} has blocked you.`
      : mutedUntil ? `A moderator has muted you until ${timeOf(mutedUntil)}.`
        : moderatorsOnly && !moderates ? 'Only moderators write in this room.' : '');
  }
}
