// One message. Its elements are updated in place, so that a change takes away neither the focus nor a click.
import { REACTIONS } from '../rules.js';
import { hashOf } from './address.js';
import { element } from './dom.js';
import { showError } from './errors.js';

const clock = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit' });
const calendar = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short' });
/** An answer that has not grown for so long has ended, for example because the backend was restarted. */
const STREAM_PAUSE_MS = 15_000;
const STREAM_MS_MAX = 300_000;

export const timeOf = (time) => (time.toDateString() === new Date().toDateString() ? clock : calendar).format(time);

export const textOf = ({ data, appends = [] }) => [data, ...appends].map((part) => part?.text ?? '').join('');

function editNote({ edited, editor, author }) {
  if (editor !== undefined && editor !== (author?.user ?? '')) return `edited by ${editor || 'system'}`;
  // The bot ends each answer with an edit.
  return edited && author?.user !== 'bot' ? 'edited' : '';
}

export class Row {
  #message;
  #author = element('b', { className: 'author' });
  #time = element('time');
  #link = element('a', { className: 'link', tabIndex: -1 }, this.#time);
  #note = element('small');
  #text = element('p', { className: 'text', dir: 'auto' });
  #totals = element('div');
  #replies = element('a', { className: 'replies', tabIndex: -1 });
  #choices = REACTIONS.map((value) => this.#reactionButton({ className: 'react', value, textContent: value }));
  #edit = element('button', { className: 'edit' }, 'Edit');
  #delete = element('button', { className: 'delete' }, 'Delete');
  #reply = element('button', { className: 'reply' }, 'Reply');
  #pin = element('button', { className: 'pin' });
  #streaming;

  item = element('li', { tabIndex: -1 }, this.#author, this.#link, this.#note, this.#text, this.#totals, this.#replies,
    element('div', { className: 'actions' }, ...this.#choices, this.#edit, this.#delete, this.#reply, this.#pin));

  constructor(room) {
    this.room = room;
    this.#delete.onclick = () => room.delete(this.#message.serial, { moderator: !this.#own }).catch(showError);
    this.#reply.onclick = () => this.#replies.click();
  }

  show(message, { user, moderates, mayPin, pins, changeRoom, edit }) {
    const isPinned = pins.includes(message.serial);
    this.#delete.hidden = !moderates && message.author?.user !== user;
    this.item.classList.toggle('pinned', isPinned);
    Object.assign(this.#pin, { hidden: !mayPin, textContent: isPinned ? 'Unpin' : 'Pin' });
    this.#pin.onclick = () => changeRoom({ action: isPinned ? 'unpin' : 'pin', message: message.serial });
    // The client replaces a message when it changes.
    if (message === this.#message) return;
    this.user = user;
    this.#message = message;
    const { serial, author, time, reactions, thread, replies, mentions = [], mentionsEverybody = false } = message;
    this.item.value = serial;
    this.item.classList.toggle('mention', !this.#own && (mentionsEverybody || mentions.includes(user)));
    this.#author.textContent = author?.user ?? 'system';
    this.#time.textContent = timeOf(time);
    Object.assign(this.#time, { dateTime: time.toISOString(), title: time.toLocaleString() });
    this.#link.href = hashOf(this.room.channel, { thread, around: serial });
    this.#note.textContent = editNote(message);
    this.#showText(message);
    this.#edit.hidden = !this.#own;
    this.#edit.onclick = () => edit(message);
    this.#reply.hidden = thread !== undefined;
    this.#replies.href = hashOf(this.room.channel, { thread: serial });
    this.#replies.textContent = replies
      ? `${replies.count} ${replies.count === 1 ? 'reply' : 'replies'}, the last ${timeOf(replies.lastTime)}`
      : '';
    this.#choices.forEach((choice) => (choice.ariaPressed = this.#hasReacted(choice.value)));
    this.#showTotals(reactions);
  }

  #showText(message) {
    const isStreaming = Boolean(message.data?.streaming) && Date.now() - message.time < STREAM_MS_MAX;
    this.#text.textContent = textOf(message);
    this.#text.classList.toggle('streaming', isStreaming);
    clearTimeout(this.#streaming);
    if (isStreaming) this.#streaming = setTimeout(() => this.#text.classList.remove('streaming'), STREAM_PAUSE_MS);
  }

  get #own() {
    return this.#message.author?.user === this.user;
  }

  #hasReacted(reaction) {
    return this.#message.reactions.some((total) => total.reaction === reaction && total.own);
  }

  /** Tab skips these buttons, because the selected message offers the same reactions. */
  #showTotals(reactions) {
    const buttons = this.#totals.children;
    [...buttons].forEach((button) => reactions.some(({ reaction }) => reaction === button.value) || button.remove());
    reactions.forEach(({ reaction: value, count, own }, i) => {
      const button = [...buttons].find((each) => each.value === value)
        ?? this.#totals.insertBefore(this.#reactionButton({ className: 'reaction', value, tabIndex: -1 }), buttons[i]);
      Object.assign(button, { textContent: `${value} ${count}`, ariaPressed: own });
    });
  }

  #reactionButton(properties) {
    return element('button', { ...properties, onclick: () => this.#toggle(properties.value).catch(showError) });
  }

  #toggle(reaction) {
    const { serial } = this.#message;
    return this.#hasReacted(reaction) ? this.room.unreact(serial, reaction) : this.room.react(serial, reaction);
  }
}
