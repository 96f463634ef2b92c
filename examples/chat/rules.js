// What the page offers and the publish hook enforces.
export const TEXT_LENGTH_MAX = 2_000;
export const REACTIONS = ['👍', '❤️', '🎉'];
/** Of a user or a room. */
export const NAME = /^[\p{L}\p{N}_-]{1,24}$/u;
export const NAMESPACE = 'chat';

export const channelOf = (name) => `${NAMESPACE}:${name}`;
export const nameOf = (channel) => channel.slice(NAMESPACE.length + 1);

/** The users whom a text mentions with @name, and whether it has @everybody. */
export function mentionsIn(text) {
  const names = new Set([...text.matchAll(/(?<!\S)@([\p{L}\p{N}_-]{1,24})/gu)].map(([, name]) => name.toLowerCase()));
  const mentionsEverybody = names.delete('everybody');
  return { mentions: [...names].slice(0, 50), mentionsEverybody };
}
