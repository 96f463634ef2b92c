import { type Position, ROOM_KIND } from '../messages.js';
import type { RoomChange } from '../room-change.js';
import { type RoomCalls, Rooms } from '../rooms.js';
import type { PublishOptions, SkeinApi } from './api.js';

type Read = RoomCalls<Position>['read'];

/** The same calls for a backend, which may do everything that its key permits. */
export class ApiRooms extends Rooms {
  constructor(
    private readonly api: SkeinApi,
    private readonly read: Read,
    private readonly user?: string,
  ) {
    super({ user, read, change: (channel, change) => api.change(channel, change, { user }) });
  }

  /** The same calls as a user, with their role in each room. `describe` gives an outsider only the channel. */
  forUser(user: string): ApiRooms {
    return new ApiRooms(this.api, this.read, user);
  }

  /** With the `id` of an earlier call, it does not undo what has happened since. */
  override change(channel: string, change: RoomChange, options?: Pick<PublishOptions, 'id' | 'time'>) {
    return this.api.change(channel, { kind: ROOM_KIND, target: 0, room: change }, { ...options, user: this.user });
  }
}
