// The form that publishes.

import { explain, Refusal, Sender } from './api.js';
import { byId } from './dom.js';
import { showText } from './text.js';

function parseHeaders(text) {
  return text.split('\n').filter((line) => line.trim()).map((line) => {
    const colon = line.indexOf(':');
    if (colon < 0) {
      throw new Refusal(400, `header: ${line} (expected: name: value)`);
    }
    return { name: line.slice(0, colon).trim(), value: line.slice(colon + 1).trim() };
  });
}

export class PublishForm {
  constructor(published) {
    this.published = published;
    this.sender = new Sender('publish');
    byId('publish-form').onsubmit = (event) => {
      event.preventDefault();
      this.submit();
    };
  }

  open(channel) {
    this.channel = channel;
    this.report('', 'quiet');
  }

  async submit() {
    const { channel } = this;
    byId('publish').disabled = true;
    try {
      const headers = parseHeaders(byId('headers').value);
      const message = { channel, payload: byId('payload').value, key: byId('key').value, headers };
      if (!message.payload && !message.key && !headers.length) {
        throw new Refusal(400, 'The message is empty.');
      }
      const { serial } = await this.sender.send(message);
      byId('payload').value = '';
      this.report(`Published to ${channel} as #${serial}.`, 'quiet');
      this.published(channel);
    } catch (failure) {
      const retry = failure instanceof Refusal && !failure.temporary ? '' : ' It is safe to publish it again.';
      this.report(explain(failure) + retry, 'problem');
    }
    byId('publish').disabled = false;
  }

  report(text, style) {
    byId('published').className = style;
    showText(byId('published'), text);
  }
}
