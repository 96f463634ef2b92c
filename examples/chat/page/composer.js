// The input line, for new messages and edits.
import { mentionsIn, TEXT_LENGTH_MAX } from '../rules.js';
import { byId } from './dom.js';
import { saveDrafts } from './drafts.js';
import { hideBanner, showError } from './errors.js';
import { textOf } from './row.js';
import { focusNewest } from './selection.js';

/** Safari ends a composition before the keydown of its last key, which then has only this code to show for it. */
const IME_KEY_CODE = 229;

const input = byId('text');
/** The current room's unsent `text`. While a message is being edited, `editing` has that `message` and its `text`. */
let shown;

/** Without a message, returns to the unsent text. */
export function edit(message) {
  shown.editing = message && { message, text: textOf(message) };
  draw();
  input.focus();
}

export function composeIn({ room, typing, draft }, { redraw, showLatest }) {
  shown = draft;
  draw();
  input.disabled = byId('send').disabled = false;
  // On a phone, the keyboard would cover the room.
  if (!matchMedia('(pointer: coarse)').matches) input.focus();
  input.oninput = () => {
    (draft.editing ?? draft).text = input.value;
    saveDrafts();
    if (!draft.editing) typing.announce();
  };
  byId('composer').onsubmit = (event) => {
    event.preventDefault();
    const text = input.value;
    const edited = draft.editing?.message;
    const options = { ...mentionsIn(text), ...(edited && { expectedVersion: edited.version }) };
    // The client resends until it knows the outcome, so the page needs no retry of its own.
    const sent = edited ? room.edit(edited.serial, { text }, options) : room.send({ text }, options);
    sent.catch((error) => keepUnsent(draft, text, error)).finally(redraw);
    if (!edited) {
      draft.text = '';
      showLatest();
    }
    hideBanner();
    edit();
    saveDrafts();
    redraw();
  };
}

export function keepUnsent(draft, text, error) {
  draft.unsent.push(text);
  saveDrafts();
  showError(error);
}

/** Forgets a refused text, after adding it to the input line if it is to be `kept`. */
export function takeUnsent(index, kept) {
  const [text] = shown.unsent.splice(index, 1);
  if (kept) shown.text = [shown.text, text].filter(Boolean).join(' ');
  saveDrafts();
  edit();
}

/** With a reason, the user cannot write. */
export function restrict(reason) {
  Object.assign(byId('restriction'), { textContent: reason, hidden: !reason });
  input.disabled = byId('send').disabled = Boolean(reason);
}

export function stopComposing() {
  shown = { text: '' };
  draw();
  restrict('');
  input.disabled = byId('send').disabled = true;
}

function draw() {
  const { text } = shown.editing ?? shown;
  if (input.value !== text) input.value = text;
  byId('cancel').hidden = !shown.editing;
  byId('send').textContent = shown.editing ? 'Save' : 'Send';
}

input.maxLength = TEXT_LENGTH_MAX;
input.addEventListener('keydown', (event) => {
  // An input method uses the same keys to choose and to cancel.
  if (event.isComposing || event.keyCode === IME_KEY_CODE) return;
  if (event.key === 'Escape') edit();
  if (event.key === 'ArrowUp') {
    event.preventDefault();
    focusNewest();
  }
});
byId('cancel').onclick = () => edit();
