// The publish hook. The gateway asks it about every message and change of a user, and stores what it returns.
// It has no side effects, so it need not authenticate the gateway. One that has some needs a `secret`.
import { mentionsIn, NAME, nameOf, REACTIONS, TEXT_LENGTH_MAX } from '../rules.js';

/** Codes from 400 to 1999 belong to the application, and reach the browser with their text. */
const refusal = (message) => ({ error: { code: 1_000, message } });
const approval = (data) => ({ result: { data } });

export function review({ channel, data, change, ephemeral, mentions = [] }) {
  if (ephemeral) return approval({ typing: true });
  switch (change?.kind) {
    case undefined:
    case 'edit':
      return reviewText(typeof data?.text === 'string' ? data.text.trim() : '', mentions);
    case 'append':
      return refusal('Only the bot can append.');
    case 'react':
      return REACTIONS.includes(change.reaction) ? approval() : refusal('This reaction is not available.');
    case 'room':
      return reviewRoom(channel, change.room);
    default:
      return approval();
  }
}

/** Skein checks the user's role. */
function reviewRoom(channel, { action, user }) {
  const name = action === 'create' ? nameOf(channel) : user;
  return name === undefined || NAME.test(name) ? approval() : refusal('A name has 1 to 24 letters or digits.');
}

function reviewText(text, mentions) {
  const named = mentionsIn(text).mentions;
  if (!mentions.every((user) => named.includes(user))) return refusal('A mention must be part of the text.');
  if (text === '' || text.length > TEXT_LENGTH_MAX) return refusal(`Write 1 to ${TEXT_LENGTH_MAX} characters.`);
  return approval({ text: text.replace(/\b(darn|heck)\b/gi, '****') });
}
