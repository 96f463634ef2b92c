export { UnauthorizedError } from 'centrifuge';
export { Skein, type HistoryOptions, type SkeinOptions, type Status } from './client.js';
export { ErrorCode, SkeinError } from './errors.js';
export type { Author, Message, Page, Position, Receipt } from './messages.js';
export type { PendingMessage } from './outbox.js';
export type { SubscribeOptions, Subscription } from './subscription.js';
