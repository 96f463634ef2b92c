import { useCallback, useSyncExternalStore } from 'react';
import { Skein, type SkeinOptions, type Status } from '../client.js';
import { type Open, useResource, useStable } from './resource.js';

const CONNECTING: Status = { state: 'connecting' };
const NONE: { client?: Skein; failure?: Error } = {};

/**
 * A client that lives as long as the component. It is undefined in the first render, on a server, and without options.
 * Another value of an option, such as `user`, closes it and creates the next. Invalid options throw while rendering.
 */
export function useClient(options: SkeinOptions | undefined): Skein | undefined {
  const stable = useStable(options);
  const open = useCallback<Open<typeof NONE>>((report, signal) => {
    try {
      const client = stable && new Skein(stable);
      signal.addEventListener('abort', () => client?.close());
      report({ client });
    } catch (failure) {
      report({ failure: failure as Error });
    }
  }, [stable]);
  const { client, failure } = useResource(open, NONE);
  if (failure) {
    throw failure;
  }
  return client;
}

/** The state of a client's connection. It is `connecting` without a client, and on a server. */
export function useStatus(client: Skein | undefined): Status {
  const subscribe = useCallback((changed: () => void) => client?.watchStatus(changed) ?? (() => undefined), [client]);
  return useSyncExternalStore(subscribe, () => client?.status ?? CONNECTING, () => CONNECTING);
}
