import type { Change } from './changes.js';
import { type Position, ROOM_KIND } from './messages.js';
import type { RoomChange } from './room-change.js';
import {
  type DirectoryPage, type ParticipantPage, type ReactionPage, type RoomDetails, type RoomPage, toParticipantPage,
  toRoomDetails, toRoomPage, type Totals, toTotals, type WireRoom,
} from './room-pages.js';

export interface PageOptions<After = string> {
  /** The `next` of the previous page. */
  after?: After;
  /** Participants and reactions: 1 to 300; 100. Rooms: 1 to 100; 30. */
  limit?: number;
}

export interface ParticipantOptions extends PageOptions {
  /** Only those whose read marker has reached this serial. */
  seen?: number;
  /** Lists the banned users instead. Only for moderators, owners and backends. */
  banned?: boolean;
}

export interface ListOptions extends PageOptions {
  /** Asks each shard's leader. Otherwise the nearest replicas respond, and may lack the latest changes. */
  consistent?: boolean;
}

export interface DirectoryOptions extends PageOptions {
  /** Only rooms whose name, without the namespace, begins with this. */
  prefix?: string;
  /** Also private rooms and direct conversations. Only for a backend. */
  all?: boolean;
}

/** How a client or a backend reaches the gateway. */
export interface RoomCalls<R> {
  /** The user in whose name a backend reads. */
  user?: string;
  read<T>(method: string, request: { channel?: string; [field: string]: unknown }): Promise<T>;
  change(channel: string, change: Change): Promise<R>;
}

/** The rooms of namespaces with participants. `R` is the result of a change. */
export class Rooms<R extends Position = Position> {
  constructor(private readonly calls: RoomCalls<R>) {}

  /** Publishes a room change exactly once. One that would change nothing succeeds, and is not stored. */
  change(channel: string, change: RoomChange): Promise<R> {
    return this.calls.change(channel, { kind: ROOM_KIND, target: 0, room: change });
  }

  /** Opens the user's conversation with another, and resolves to its channel. Both always get the same one. */
  async openDirect(namespace: string, otherUser: string): Promise<string> {
    const channel = await this.#directChannel(namespace, otherUser);
    await this.change(channel, { action: 'open_direct', user: otherUser });
    return channel;
  }

  /** Keeps another user from writing to this one directly, and from adding them to rooms. Both keep their history. */
  async block(namespace: string, otherUser: string): Promise<R> {
    return this.change(await this.#directChannel(namespace, otherUser), { action: 'ban', user: otherUser });
  }

  async unblock(namespace: string, otherUser: string): Promise<R> {
    return this.change(await this.#directChannel(namespace, otherUser), { action: 'unban', user: otherUser });
  }

  /** Rejects with `notParticipant` if the room does not exist, or is private and the user is not in it. */
  async describe<D = unknown>(channel: string): Promise<RoomDetails<D>> {
    return toRoomDetails(await this.calls.read('room', { channel, user: this.calls.user }));
  }

  async participants(channel: string, options: ParticipantOptions = {}): Promise<ParticipantPage> {
    return toParticipantPage(await this.calls.read('participants', { ...options, channel, user: this.calls.user }));
  }

  /** Who has added a reaction to a message. It works in any namespace with changes. */
  async reactions(
    channel: string,
    target: number,
    reaction: string,
    options: PageOptions<number> = {},
  ): Promise<ReactionPage> {
    const request = { ...options, channel, target, reaction, user: this.calls.user };
    const { users = [], next } = await this.calls.read<Partial<ReactionPage>>('reactions', request);
    return { users, next };
  }

  /** A page of the user's rooms, by latest activity. */
  async list<T = unknown, D = unknown>(namespace: string, options: ListOptions = {}): Promise<RoomPage<T, D>> {
    return toRoomPage(await this.calls.read('rooms', { ...options, namespace, user: this.calls.user }));
  }

  /** A page of a namespace's open rooms. */
  async directory<D = unknown>(namespace: string, options: DirectoryOptions = {}): Promise<DirectoryPage<D>> {
    const request = { ...options, namespace, user: this.calls.user };
    const page = await this.calls.read<{ rooms?: WireRoom['room'][]; next?: string }>('directory', request);
    return { rooms: (page.rooms ?? []).map((room) => toRoomDetails<D>({ room })), next: page.next };
  }

  /** What the user has not read in all their rooms, for a badge. */
  async totals(namespace: string): Promise<Totals> {
    return toTotals(await this.calls.read('totals', { namespace, user: this.calls.user }));
  }

  /** Moves the user's marker to the end of each room that has something unread. Resolves to how many those were. */
  async markAllRead(namespace: string): Promise<number> {
    const request = { namespace, user: this.calls.user };
    const { rooms = 0, more } = await this.calls.read<{ rooms?: number; more?: boolean }>('mark_all_read', request);
    return more ? rooms + (await this.markAllRead(namespace)) : rooms;
  }

  async #directChannel(namespace: string, otherUser: string): Promise<string> {
    const request = { namespace, direct_with: otherUser, user: this.calls.user };
    return (await this.calls.read<WireRoom>('room', request)).room.channel;
  }
}
