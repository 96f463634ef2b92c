// Who is present in the open channel. It is read when the section is opened, a page at a time.

import { call, explain } from './api.js';
import { byId, count, el } from './dom.js';
import { showText, untrusted, userName } from './text.js';

const shown = ({ text, hex, truncated }) => `${text ?? hex}${truncated ? '…' : ''}`;

function memberRow({ user, client, info, data }) {
  const cells = [userName(user || '–'), untrusted(client), untrusted([info, data].map(shown).join(' ').trim())];
  return el('tr', {}, ...cells.map((text) => el('td', { class: 'wraps' }, text)));
}

export class MemberList {
  constructor() {
    this.version = 0;
    byId('members').ontoggle = () => this.show('');
    byId('members-refresh').onclick = () => this.show('');
    byId('members-next').onclick = () => this.show(this.last);
  }

  open(channel) {
    this.channel = channel;
    this.render({ members: [] }, '');
    this.show('');
  }

  async show(after) {
    const version = ++this.version;
    if (this.channel && byId('members').open) {
      const [page, note] = await this.read(after).catch((failure) => [{ members: [] }, explain(failure)]);
      if (version === this.version) {
        this.render(page, note);
      }
    }
  }

  async read(after) {
    const { channel } = this;
    const namespace = channel.includes(':') ? channel.split(':')[0] : 'default';
    if (!(await call('namespace', { namespace })).presence) {
      return [{ members: [] }, `Presence is off in the namespace ${namespace}.`];
    }
    const page = await call('members', { channel, after });
    return [page, `${count(page.count, 'member')}, ${count(page.users, 'user')}`];
  }

  render({ members, more }, note) {
    this.last = members.at(-1)?.client;
    showText(byId('member-count'), note);
    byId('member-table').hidden = !members.length;
    byId('member-rows').replaceChildren(...members.map(memberRow));
    byId('members-next').disabled = !more;
  }
}
