export { UnauthorizedError } from 'centrifuge';
export type { Change, FoldedMessage, FoldedPage, Reaction, Unread } from './changes.js';
export { Skein, type HistoryOptions, type SkeinOptions, type Status } from './client.js';
export { ErrorCode, SkeinError } from './errors.js';
export type { Author, ChangeKind, Message, Page, Position, Receipt } from './messages.js';
export type { PendingMessage } from './outbox.js';
export type { EditOptions, Room, RoomOptions } from './room.js';
export type { SubscribeOptions, Subscription } from './subscription.js';
