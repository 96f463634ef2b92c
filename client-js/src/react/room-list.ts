import { useCallback } from 'react';
import type { Skein } from '../client.js';
import { type SkeinError, toError } from '../errors.js';
import { LOADING, type RoomList, type RoomListOptions, type RoomListSnapshot } from '../room-list.js';
import { type Open, useResource } from './resource.js';

export interface RoomListState<T = unknown, D = unknown> extends RoomListSnapshot<T, D> {
  /** For `loadMore`, `markRead` and `markUnread`. Absent at first, and after an error. */
  list?: RoomList<T, D>;
  /** Why it has ended. */
  error?: SkeinError;
}

/** Follows the user's rooms while the component is mounted. It waits while the client is undefined. */
export function useRoomList<T = unknown, D = unknown>(
  client: Skein | undefined,
  namespace: string,
  { limit }: Pick<RoomListOptions, 'limit'> = {},
): RoomListState<T, D> {
  const open = useCallback<Open<RoomListState<T, D>>>((report, signal) => {
    const onError = (failure: unknown) => report({ list: undefined, loading: false, error: toError(failure) });
    try {
      const list = client?.watchRooms<T, D>(namespace, { limit, onUpdate: report, onError });
      signal.addEventListener('abort', () => list?.close());
      report({ list });
    } catch (failure) {
      onError(failure);
    }
  }, [client, namespace, limit]);
  return useResource<RoomListState<T, D>>(open, LOADING);
}
