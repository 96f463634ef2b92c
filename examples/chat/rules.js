// What the page offers and the publish hook enforces.
export const TEXT_LENGTH_MAX = 2_000;
export const REACTIONS = ['👍', '❤️', '🎉'];
