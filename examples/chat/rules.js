// What the page offers and the publish hook enforces.
export const TEXT_LENGTH_MAX = 2_000;
export const REACTIONS = ['👍', '❤️', '🎉'];
/** Of a user or a room. */
export const NAME = /^[\p{L}\p{N}_-]{1,24}$/u;
export const NAMESPACE = 'chat';

export const channelOf = (name) => `${NAMESPACE}:${name}`;
export const nameOf = (channel) => channel.slice(NAMESPACE.length + 1);
