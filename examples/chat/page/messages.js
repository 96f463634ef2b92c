// Draws a room's messages.
import { byId, element, setChildren } from './dom.js';
import { Row, textOf } from './row.js';
import { removeItem, updateTabStop } from './selection.js';

/** The rows on the page, by serial. */
let rows = new Map();

export function isAtEnd() {
  const { scrollHeight, scrollTop, clientHeight } = byId('scroller');
  return scrollHeight - scrollTop - clientHeight < 40;
}

export function scrollToEnd() {
  byId('scroller').scrollTop = byId('scroller').scrollHeight;
}

/** Stays at the end, or else keeps the first visible message where it is. */
export function drawMessages(room, pending, { user, moderates } = {}, edit) {
  const [list, scroller] = [byId('messages'), byId('scroller')];
  const anchor = !isAtEnd() && [...list.children].find((row) => row.offsetTop >= scroller.scrollTop);
  const [wasAtEnd, anchorTop] = [isAtEnd(), anchor?.offsetTop];

  rows = new Map(room.messages.map((message) => {
    const known = rows.get(message.serial);
    const row = known?.room === room ? known : new Row(room, user, edit);
    row.show(message, moderates);
    return [message.serial, row];
  }));
  setChildren(list, [...rows.values()].map(({ item }) => item), removeItem);
  updateTabStop();
  byId('pending').replaceChildren(...pending.map((message) => element('li', {}, textOf(message))));
  byId('older').hidden = !room.hasOlder;

  if (wasAtEnd) scrollToEnd();
  else if (anchor?.isConnected) scroller.scrollTop += anchor.offsetTop - anchorTop;
}
