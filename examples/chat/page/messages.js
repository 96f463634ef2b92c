// Draws a room's messages. The client replaces a message when it changes, so only those are drawn again.
import { REACTIONS } from '../rules.js';
import { byId, element, showError } from './dom.js';

const rows = new WeakMap();
const clock = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit' });

export const textOf = ({ data, appends = [] }) => [data, ...appends].map((part) => part?.text ?? '').join('');

export function isAtEnd() {
  const { scrollHeight, scrollTop, clientHeight } = byId('scroller');
  return scrollHeight - scrollTop - clientHeight < 40;
}

export function scrollToEnd() {
  byId('scroller').scrollTop = byId('scroller').scrollHeight;
}

/** Stays at the end, or else keeps the first visible message where it is. */
export function drawMessages(room, pending, profile, edit) {
  const [list, scroller] = [byId('messages'), byId('scroller')];
  const anchor = !isAtEnd() && [...list.children].find((row) => row.offsetTop >= scroller.scrollTop);
  const [wasAtEnd, anchorTop] = [isAtEnd(), anchor?.offsetTop];

  const wanted = new Set(room.messages.map((message) => {
    if (!rows.has(message)) rows.set(message, row(room, message, profile, edit));
    return rows.get(message);
  }));
  [...list.children].filter((each) => !wanted.has(each)).forEach((each) => each.remove());
  [...wanted].forEach((each, i) => list.children[i] === each || list.insertBefore(each, list.children[i] ?? null));
  byId('pending').replaceChildren(...pending.map((message) => element('li', {}, textOf(message))));
  byId('older').hidden = !room.hasOlder;

  if (wasAtEnd) scrollToEnd();
  else if (anchor?.isConnected) scroller.scrollTop += anchor.offsetTop - anchorTop;
}

function row(room, message, { user, moderator }, edit) {
  const { serial, time, reactions } = message;
  const author = message.author?.user ?? 'system';
  const own = author === user;
  const toggle = (reaction) => {
    const added = reactions.some((total) => total.reaction === reaction && total.own);
    (added ? room.unreact(serial, reaction) : room.react(serial, reaction)).catch(showError);
  };
  const remove = () => room.delete(serial, { moderator: !own }).catch(showError);

  return element('li', { value: serial, tabIndex: 0 },
    element('b', { className: 'author' }, author),
    element('time', { dateTime: time.toISOString(), title: time.toLocaleString() }, clock.format(time)),
    message.edited && author !== 'bot' && element('small', {}, 'edited'),
    element('p', { className: message.data?.streaming ? 'text streaming' : 'text', dir: 'auto' }, textOf(message)),
    ...reactions.map(({ reaction, count, own: ariaPressed }) => element(
      'button', { className: 'reaction', ariaPressed, onclick: () => toggle(reaction) }, `${reaction} ${count}`)),
    element('div', { className: 'actions' },
      ...REACTIONS.map((each) => element('button', { className: 'react', onclick: () => toggle(each) }, each)),
      own && element('button', { className: 'edit', onclick: () => edit(message) }, 'Edit'),
      (own || moderator) && element('button', { className: 'delete', onclick: remove }, 'Delete')));
}
