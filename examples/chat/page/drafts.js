// What the user has written and not sent, for each room and thread. It outlasts a reload of the tab.
const drafts = new Map(JSON.parse(sessionStorage.getItem('drafts') ?? '[]'));

/** `text` is in the input line, and `unsent` has the texts that were refused. */
export function draftOf(channel, thread = 0) {
  const key = `${thread} ${channel}`;
  if (!drafts.has(key)) drafts.set(key, { text: '', unsent: [] });
  return drafts.get(key);
}

/** Of an unfinished edit, only the text stays. */
export function saveDrafts() {
  const kept = [...drafts]
    .map(([key, { text, unsent, editing }]) => [key, { text: text || (editing?.text ?? ''), unsent }]);
  sessionStorage.setItem('drafts', JSON.stringify(kept));
}
