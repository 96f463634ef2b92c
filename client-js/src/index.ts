export { UnauthorizedError } from 'centrifuge';
export type { Change, FoldedMessage, FoldedPage, FoldedQuery, Place, Reaction, Replies, Unread } from './changes.js';
export { Skein, type FoldedOptions, type HistoryOptions, type SkeinOptions, type Status } from './client.js';
export { ErrorCode, SkeinError } from './errors.js';
export type {
  Author, ChangeKind, Mentions, Message, MessageOptions, Page, Position, Receipt, SendOptions,
} from './messages.js';
export type { PendingMessage } from './outbox.js';
export type { EditOptions, Room, RoomOptions } from './room.js';
export type { RoomAction, RoomChange, RoomRole } from './room-change.js';
export type { RoomEvent, RoomEvents } from './room-events.js';
export type { RoomList, RoomListOptions, RoomListSnapshot } from './room-list.js';
export type {
  DirectoryPage, ListedRoom, Participant, ParticipantPage, ReactionPage, RoomDetails, RoomPage, Totals,
} from './room-pages.js';
export type { DirectoryOptions, ListOptions, PageOptions, ParticipantOptions, Rooms } from './rooms.js';
export type { SubscribeOptions, Subscription } from './subscription.js';
