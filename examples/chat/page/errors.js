// What the page says when something fails. A sentence goes after a while, or when the situation changes.
import { ErrorCode } from '@skein/client';
import { byId } from './dom.js';

const SHOWN_MS = 8_000;
const SENTENCES = {
  [ErrorCode.versionConflict]: 'Somebody has changed that meanwhile. Have a look, and try again.',
  [ErrorCode.targetNotFound]: 'That message has been deleted.',
  [ErrorCode.muted]: 'You cannot write here at the moment.',
  [ErrorCode.notParticipant]: 'You are no longer in this room.',
  [ErrorCode.permissionDenied]: 'Only a moderator may do that here.',
  [ErrorCode.slowMode]: 'This room is in slow mode. Wait a moment.',
  [ErrorCode.limitExceeded]: 'That would be more than this chat allows.',
  [ErrorCode.timeout]: 'The chat could not be reached.',
};

let timer;

/** `sentences` has more exact ones for some codes. The backend's own refusals are sentences already. */
export function sentenceOf({ code, message, outcomeUnknown }, sentences = {}) {
  const sentence = sentences[code] ?? SENTENCES[code] ?? message;
  return outcomeUnknown ? `This may or may not have been sent. ${sentence}` : sentence;
}

export function showError(error, sentences) {
  showBanner(sentenceOf(error, sentences), 'problem');
}

export function showBanner(textContent, className = '') {
  Object.assign(byId('error'), { textContent, className, hidden: false, onclick: hideBanner });
  clearTimeout(timer);
  timer = setTimeout(hideBanner, SHOWN_MS);
}

export function hideBanner() {
  byId('error').hidden = true;
}
