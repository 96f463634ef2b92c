// Retrying and skipping a group's failing messages, and resetting the group.

import { call, explain } from './api.js';
import { confirmAction } from './confirm.js';
import { byId, count, utc, utcInput } from './dom.js';
import { showText } from './text.js';

function report(text, style = 'quiet') {
  byId('outcome').className = `note ${style}`;
  showText(byId('outcome'), text);
}

export class GroupActions {
  // `changed` is called after each action.
  constructor(changed) {
    this.changed = changed;
    byId('retry-all').onclick = () => this.retry({});
    byId('failing-rows').onclick = ({ target }) => {
      const { action } = target.dataset;
      if (action) {
        const { channel, serial } = target.closest('tr').dataset;
        this[action]({ channel, serial: Number(serial) });
      }
    };
    byId('reset-earliest').onclick = () => this.reset({ earliest: true }, 'It gets every retained message again.');
    byId('reset-latest').onclick = () => this.reset({ latest: true }, 'It skips every message that is pending now.');
    byId('reset-form').onsubmit = (event) => {
      event.preventDefault();
      const sinceMs = utcInput(byId('reset-time'));
      this.reset({ since_ms: sinceMs }, `It gets every message from ${utc(sinceMs)} on, and skips earlier ones.`);
    };
  }

  // Actions apply to the group whose details are on the page.
  show(group) {
    if (group.name !== this.group?.name) {
      report('');
    }
    this.group = group;
  }

  async retry(selection) {
    try {
      const { messages } = await call('admin/retry_messages', { name: this.group.name, ...selection });
      this.done(`Retrying ${count(Number(messages), 'message')} now.`);
    } catch (failure) {
      report(explain(failure), 'problem');
    }
  }

  skip({ channel, serial }) {
    const { name, deadLetterChannel } = this.group;
    const fate = deadLetterChannel ? `becomes a dead letter in ${deadLetterChannel}` : 'is never delivered to it again';
    confirmAction('Skip', `Let ${name} skip #${serial}?`, `This message of ${channel} ${fate}.`, async () => {
      await call('admin/skip_message', { name, channel, serial });
      this.done(`Skipped #${serial} of ${channel}.`);
    });
  }

  reset(start, effect) {
    const { name } = this.group;
    confirmAction('Reset', `Reset ${name}?`, `${effect} Its present progress is discarded.`, async () => {
      await call('admin/reset_group', { name, start });
      this.done('The group was reset.');
    });
  }

  done(text) {
    report(text);
    this.changed();
  }
}
