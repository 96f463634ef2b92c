// The input line, for new messages and edits.
import { ErrorCode } from '@skein/client';
import { TEXT_LENGTH_MAX } from '../rules.js';
import { byId, hideError, showError } from './dom.js';
import { scrollToEnd } from './messages.js';
import { textOf } from './row.js';
import { focusNewest } from './selection.js';

/** Safari ends a composition before the keydown of its last key, which then has only this code to show for it. */
const IME_KEY_CODE = 229;

const REASONS = {
  [ErrorCode.versionConflict]: 'The message was changed on another device.',
  [ErrorCode.muted]: 'A moderator has muted you in this room.',
  [ErrorCode.notParticipant]: 'You are no longer in this room.',
};

const input = byId('text');
/** The current room's unsent `text`. While a message is being edited, `editing` has that `message` and its `text`. */
let shown;

/** Without a message, returns to the unsent text. */
export function edit(message) {
  shown.editing = message && { message, text: textOf(message) };
  draw();
  input.focus();
}

export function composeIn({ room, typing, draft }, redraw) {
  shown = draft;
  draw();
  input.disabled = byId('send').disabled = false;
  // On a phone, the keyboard would cover the room.
  if (!matchMedia('(pointer: coarse)').matches) input.focus();
  input.oninput = () => {
    (draft.editing ?? draft).text = input.value;
    if (!draft.editing) typing.announce();
  };
  byId('composer').onsubmit = (event) => {
    event.preventDefault();
    const data = { text: input.value };
    const edited = draft.editing?.message;
    // The client resends until it knows the outcome, so the page needs no retry of its own.
    const sent = edited ? room.edit(edited.serial, data, { expectedVersion: edited.version }) : room.send(data);
    sent.catch((error) => failed(error, draft, data)).finally(redraw);
    if (!edited) {
      draft.text = '';
      scrollToEnd();
    }
    hideError();
    edit();
    redraw();
  };
}

export function stopComposing() {
  shown = { text: '' };
  draw();
  input.disabled = byId('send').disabled = true;
}

function draw() {
  const { text } = shown.editing ?? shown;
  if (input.value !== text) input.value = text;
  byId('cancel').hidden = !shown.editing;
  byId('send').textContent = shown.editing ? 'Save' : 'Send';
}

function failed(error, draft, { text }) {
  showError({ message: REASONS[error.code] ?? error.message, outcomeUnknown: error.outcomeUnknown });
  draft.text ||= text;
  draw();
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
