export type { Change, FoldedMessage, FoldedPage, FoldedQuery, Reaction, Replies, Unread } from '../changes.js';
export { ErrorCode, SkeinError } from '../errors.js';
export type { Author, Mentions, Message, MessageOptions, Page, Position } from '../messages.js';
export type { RoomAction, RoomChange, RoomRole } from '../room-change.js';
export type {
  DirectoryPage, ListedRoom, Participant, ParticipantPage, ReactionPage, RoomDetails, RoomPage, Totals,
} from '../room-pages.js';
export type { DirectoryOptions, ListOptions, PageOptions, ParticipantOptions } from '../rooms.js';
export { SkeinApi, type ApiOptions, type PublishOptions, type UserErasure } from './api.js';
export { verifyHook, type HookRequest, type HookResponse, type HookResult } from './hooks.js';
export type { ApiRooms } from './rooms.js';
export { TokenSigner, type Permission, type SignerOptions } from './tokens.js';
export { verifyWebhook, type WebhookBatch, type WebhookGap, type WebhookMessage } from './webhooks.js';
