// The selected message, which shows its buttons. Tab stops at one message only, and the arrow keys reach the others.
import { byId } from './dom.js';

const list = byId('messages');
let selected;
let tabStop;

export function focusNewest() {
  focus(list.lastElementChild);
}

/** Removes a message's element, and passes its focus to a neighbour. */
export function removeItem(item) {
  if (item.contains(document.activeElement)) {
    (item.nextElementSibling ?? item.previousElementSibling ?? byId('text')).focus({ preventScroll: true });
  }
  item.remove();
}

export function updateTabStop() {
  if (tabStop) tabStop.tabIndex = -1;
  tabStop = selected?.isConnected ? selected : list.lastElementChild;
  if (tabStop) tabStop.tabIndex = 0;
}

function select(item) {
  selected?.classList.remove('selected');
  selected = item;
  selected?.classList.add('selected');
  updateTabStop();
}

export function focus(item) {
  if (!item) return;
  select(item);
  item.focus({ preventScroll: true });
  item.scrollIntoView({ block: 'nearest' });
}

// A tap selects only when it is complete. A button that appeared earlier could receive the same tap.
list.addEventListener('click', ({ target }) => {
  if (!target.closest('button, a')) focus(target.closest('li'));
});
list.addEventListener('focusin', ({ target }) => {
  if (target.matches(':focus-visible')) select(target.closest('li'));
});
list.addEventListener('focusout', ({ relatedTarget }) => {
  if (!list.contains(relatedTarget)) select();
});
list.addEventListener('keydown', (event) => {
  const { previousElementSibling: older, nextElementSibling: newer } = event.target.closest('li');
  if (event.key === 'ArrowUp') focus(older);
  else if (event.key === 'ArrowDown' && newer) focus(newer);
  else if (event.key === 'ArrowDown' || event.key === 'Escape') byId('text').focus();
  else return;
  event.preventDefault();
});
