// One message. Its elements are updated in place, so that a change takes away neither the focus nor a click.
import { REACTIONS } from '../rules.js';
import { element, showError } from './dom.js';

const clock = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit' });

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
  #note = element('small');
  #text = element('p', { className: 'text', dir: 'auto' });
  #totals = element('div');
  #choices = REACTIONS.map((value) => this.#reactionButton({ className: 'react', value, textContent: value }));
  #edit = element('button', { className: 'edit' }, 'Edit');
  #delete = element('button', { className: 'delete' }, 'Delete');

  item = element('li', { tabIndex: -1 }, this.#author, this.#time, this.#note, this.#text, this.#totals,
    element('div', { className: 'actions' }, ...this.#choices, this.#edit, this.#delete));

  constructor(room, user, edit) {
    Object.assign(this, { room, user });
    this.#edit.onclick = () => edit(this.#message);
    this.#delete.onclick = () => room.delete(this.#message.serial, { moderator: !this.#own }).catch(showError);
  }

  show(message, moderates) {
    this.#delete.hidden = !moderates && message.author?.user !== this.user;
    // The client replaces a message when it changes.
    if (message === this.#message) return;
    this.#message = message;
    const { serial, author, time, data, reactions } = message;
    this.item.value = serial;
    this.#author.textContent = author?.user ?? 'system';
    this.#time.textContent = clock.format(time);
    Object.assign(this.#time, { dateTime: time.toISOString(), title: time.toLocaleString() });
    this.#note.textContent = editNote(message);
    this.#text.textContent = textOf(message);
    this.#text.classList.toggle('streaming', Boolean(data?.streaming));
    this.#edit.hidden = !this.#own;
    this.#choices.forEach((choice) => (choice.ariaPressed = this.#hasReacted(choice.value)));
    this.#showTotals(reactions);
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
