// The input line, for new messages and edits.
import { ErrorCode } from '@skein/client';
import { TEXT_LENGTH_MAX } from '../rules.js';
import { byId, hideError, showError } from './dom.js';
import { scrollToEnd, textOf } from './messages.js';

const input = byId('text');
let editing;

/** Without a message, returns to writing new ones. */
export function edit(message) {
  editing = message;
  input.value = message ? textOf(message) : '';
  byId('cancel').hidden = !message;
  byId('send').textContent = message ? 'Save' : 'Send';
  if (message) input.focus();
}

export function composeIn({ room, typing }, redraw) {
  edit();
  input.maxLength = TEXT_LENGTH_MAX;
  input.oninput = () => editing || typing.announce();
  input.onkeydown = ({ key, isComposing }) => {
    if (key === 'Escape' && editing && !isComposing) edit();
  };
  byId('cancel').onclick = () => edit();
  byId('send').disabled = false;
  byId('composer').onsubmit = (event) => {
    event.preventDefault();
    const data = { text: input.value };
    // The client resends until it knows the outcome, so the page needs no retry of its own.
    const sent = editing ? room.edit(editing.serial, data, { expectedVersion: editing.version }) : room.send(data);
    sent.catch((error) => failed(error, data)).finally(redraw);
    if (!editing) scrollToEnd();
    hideError();
    edit();
    redraw();
  };
}

function failed(error, { text }) {
  showError(error.code === ErrorCode.versionConflict ? new Error('The message was changed on another device.') : error);
  input.value ||= text;
}
