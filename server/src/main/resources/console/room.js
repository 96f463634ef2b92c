// The open channel's room: its settings, and a page of its participants or banned users. It is read while it is open.

import { call, explain } from './api.js';
import { byId, count, el, utc } from './dom.js';
import { RoomActions } from './room-actions.js';
import { showText, userName } from './text.js';

function summary({ direct, open, hideHistory, participants }) {
  const kind = direct ? 'direct conversation' : `${open ? 'open' : 'private'} room`;
  return `${kind}, ${count(participants, 'participant')}, earlier history ${hideHistory ? 'hidden' : 'shown'}`;
}

export class RoomPanel {
  constructor() {
    this.version = 0;
    this.actions = new RoomActions(() => this.show(this.pages));
    byId('room').ontoggle = () => this.show([]);
    byId('room-list').onchange = () => this.show([]);
    byId('room-search').onsubmit = (event) => {
      event.preventDefault();
      this.show([]);
    };
    byId('room-user').oninput = () => byId('room-user').value || this.show([]);
    byId('room-refresh').onclick = () => this.show(this.pages);
    byId('room-next').onclick = () => this.show([...this.pages, this.next]);
    byId('room-previous').onclick = () => this.show(this.pages.slice(0, -1));
  }

  // With null, it is hidden.
  open(channel) {
    this.channel = channel;
    this.actions.open(channel);
    byId('room-user').value = '';
    byId('room').hidden = !channel;
    this.pages = [];
    this.render({ participants: [] });
    this.show([]);
  }

  // `pages` has the `after` of each page that "Next" has reached.
  async show(pages) {
    const version = ++this.version;
    if (this.channel && byId('room').open) {
      const page = await this.read(pages.at(-1), version)
        .catch((failure) => ({ participants: [], problem: explain(failure) }));
      if (version === this.version) {
        const turned = pages !== this.pages;
        this.pages = pages;
        this.render(page);
        if (turned) {
          byId('participant-table').scrollTop = 0;
        }
      }
    }
  }

  async read(after, version) {
    const { channel } = this;
    const banned = byId('room-list').value === 'banned';
    const room = await call('room', { channel });
    let page = { next: after };
    const search = byId('room-user').value;
    // A page of a search or of banned users may be empty and still have a next one.
    do {
      page = await call('participants', { channel, banned, search, after: page.next });
    } while (page.next && !page.participants.length && version === this.version);
    return { room, ...page };
  }

  render({ room, participants, next, problem }) {
    const table = byId('participant-table');
    this.next = next;
    showText(byId('room-problem'), problem);
    showText(byId('room-summary'), room && summary(room));
    showText(byId('room-description'), room?.description);
    table.hidden = !room;
    const rows = participants.map((participant) => this.row(participant));
    const hadFocus = table.contains(document.activeElement);
    byId('participant-rows').replaceChildren(
      ...(rows.length ? rows : [el('tr', {}, el('td', { class: 'wraps quiet', colspan: 5 }, 'Nobody.'))]));
    if (hadFocus) {
      table.focus();
    }
    byId('room-next').disabled = !next;
    byId('room-previous').disabled = !this.pages.length;
  }

  row(participant) {
    const { user, role, joinedSerial, read, mutedUntilMs } = participant;
    const state = `${role || 'banned'}${mutedUntilMs ? `, muted until ${utc(mutedUntilMs)}` : ''}`;
    return el('tr', { 'data-user': user },
      el('td', { class: 'wraps' }, userName(user)),
      el('td', { class: 'wraps', 'data-column': 'role' }, state),
      ...Object.entries({ joined: role && joinedSerial, read }).map(([label, serial]) =>
        el('td', { class: 'number', 'data-label': label }, serial ? `#${serial}` : '–')),
      el('td', { 'data-needs': 'publish' }, el('span', { class: 'tools' }, ...this.actions.controls(participant))));
  }
}
