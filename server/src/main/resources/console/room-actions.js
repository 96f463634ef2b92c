// The controls that change a room's participants.

import { explain, Sender } from './api.js';
import { confirmAction } from './confirm.js';
import { button, byId, el } from './dom.js';
import { showText, userName } from './text.js';

const ROLES = ['member', 'moderator', 'owner'];

// The title and the consequence of each action that needs a confirmation.
const CONFIRMED = {
  add: ['Add', 'can then read and write'],
  remove: ['Remove', 'can no longer read or write'],
  ban: ['Ban', 'is removed, and until the ban is lifted cannot return to'],
};

export class RoomActions {
  constructor(changed) {
    this.changed = changed;
    this.sender = new Sender('change_room');
    byId('room-form').onsubmit = (event) => {
      event.preventDefault();
      const user = byId('room-name').value;
      if (event.submitter === byId('room-ban')) {
        this.confirm('ban', user);
      } else {
        this.confirm('add', user, { role: byId('room-role').value });
      }
    };
  }

  open(channel) {
    this.channel = channel;
    this.report('', 'quiet');
  }

  // The controls of a row. A banned user has no role.
  controls({ user, role, mutedUntilMs }) {
    if (!role) {
      return [button('Unban', 'unban', () => this.run({ action: 'unban', user }))];
    }
    const roles = el('select', { 'aria-label': 'New role' },
      ...ROLES.map((each) => el('option', { selected: each === role }, each)));
    const mute = (muteMs) => this.run({ action: 'mute', user, muteMs });
    return [
      roles,
      button('Set role', 'set_role', () => this.run({ action: 'set_role', user, role: roles.value })),
      mutedUntilMs
        ? button('Unmute', 'unmute', () => mute(0))
        : button('Mute', 'mute', () => mute(Number(byId('room-mute').value))),
      button('Remove', 'remove', () => this.confirm('remove', user)),
      button('Ban', 'ban', () => this.confirm('ban', user)),
    ];
  }

  confirm(action, user, more = {}) {
    const [verb, consequence] = CONFIRMED[action];
    confirmAction(verb, `${verb} this user?`, [userName(user), ` ${consequence} ${this.channel}.`],
      () => this.send({ action, user, ...more }));
  }

  run(change) {
    this.send(change).catch((failure) => this.report(explain(failure), 'problem'));
  }

  async send(change) {
    const { serial, duplicate } = await this.sender.send({ channel: this.channel, ...change });
    const outcome = duplicate ? 'no change' : `stored as #${serial}`;
    this.report([`${change.action.replace('_', ' ')} `, userName(change.user), `: ${outcome}.`], 'quiet');
    this.changed();
  }

  report(text, style) {
    byId('room-result').className = `note ${style}`;
    showText(byId('room-result'), text);
  }
}
