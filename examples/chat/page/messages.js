// Draws the messages of a room or of a thread.
import { takeUnsent } from './composer.js';
import { byId, element, setChildren } from './dom.js';
import { Row, textOf } from './row.js';
import { follow, isFollowing, stopFollowing } from './scrolling.js';
import { removeItem, updateTabStop } from './selection.js';

/** The rows on the page, by serial. */
let rows = new Map();
/** The last message that was on the screen while the page followed. */
let followed = 0;
let drawnUnsent;

export const itemOf = (serial) => rows.get(serial)?.item;

/** Stays at the end, or else keeps the first visible message where it is. `context` is what a Row needs. */
export function drawMessages(room, pending, context = {}) {
  const [list, scroller] = [byId('messages'), byId('scroller')];
  if (room.hasNewer) stopFollowing();
  const anchor = !isFollowing() && [...list.children].find((row) => row.offsetTop >= scroller.scrollTop);
  const anchorTop = anchor?.offsetTop;

  rows = new Map(room.messages.map((message) => {
    const known = rows.get(message.serial);
    const row = known?.room === room ? known : new Row(room);
    row.show(message, context);
    return [message.serial, row];
  }));
  setChildren(list, [...rows.values()].map(({ item }) => item), removeItem);
  updateTabStop();
  byId('pending').replaceChildren(...pending.map((message) => element('li', {}, textOf(message))));
  byId('older').hidden = !room.hasOlder;

  if (isFollowing()) follow();
  else if (anchor?.isConnected) scroller.scrollTop += anchor.offsetTop - anchorTop;
  drawHint(room);
}

/** Offers the way to the end, with how many messages have arrived there. */
export function drawHint({ messages, hasNewer }) {
  const last = messages.at(-1)?.serial ?? 0;
  followed = isFollowing() || hasNewer || !followed || !last ? last : followed;
  const count = messages.filter(({ serial }) => serial > followed).length;
  const textContent = hasNewer ? 'Jump to the latest' : `${count} new message${count === 1 ? '' : 's'}`;
  Object.assign(byId('latest'), { textContent, hidden: !hasNewer && count === 0 });
}

export function drawUnsent(texts, redraw) {
  if (drawnUnsent === JSON.stringify(texts)) return;
  drawnUnsent = JSON.stringify(texts);
  const button = (label, index, kept) => element('button', { onclick: () => redraw(takeUnsent(index, kept)) }, label);
  byId('unsent').replaceChildren(...texts.map((text, i) => element('li', {},
    element('span', { dir: 'auto' }, text), element('small', {}, 'not sent'),
    button('Edit', i, true), button('Discard', i, false))));
}
