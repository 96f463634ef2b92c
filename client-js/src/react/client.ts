import { useCallback, useEffect, useRef, useState, useSyncExternalStore } from 'react';
import { Skein, type SkeinOptions, type Status } from '../client.js';
import { subjectOf } from '../identity.js';
import { type Open, useResource, useStable } from './resource.js';

const CONNECTING: Status = { state: 'connecting' };
const NONE: { client?: Skein; failure?: Error } = {};

/**
 * A client that lives as long as the component. It is undefined in the first render, on a server, and without options.
 * It takes a renewed token of the same user. Another value of any other option, such as `user`, closes it and creates
 * the next. Invalid options throw while rendering.
 */
export function useClient(options: SkeinOptions | undefined): Skein | undefined {
  const [restarts, setRestarts] = useState(0);
  const stable = useStable(options && withRenewableToken(options));
  const open = useCallback<Open<typeof NONE>>((report, signal) => {
    try {
      const client = stable && new Skein(stable);
      signal.addEventListener('abort', () => client?.close());
      report({ client });
    } catch (failure) {
      report({ failure: failure as Error });
    }
  }, [stable, restarts]);
  const { client, failure } = useResource(open, NONE);
  const token = typeof options?.token === 'string' ? options.token : undefined;
  const lastToken = useRef(token);
  useEffect(() => {
    if (token !== lastToken.current) {
      lastToken.current = token;
      if (client?.status.state === 'closed') {
        setRestarts((count) => count + 1);
      } else {
        client?.renewToken();
      }
    }
  }, [token, client]);
  if (failure) {
    throw failure;
  }
  return client;
}

/** Replaces a token's text by a function and its subject, unless nothing would show that the user has changed. */
function withRenewableToken(options: SkeinOptions): SkeinOptions & { subject?: string } {
  const { token, user } = options;
  if (typeof token !== 'string' || token === '') {
    return options;
  }
  const subject = subjectOf(token);
  return (subject ?? user) === undefined ? options : { ...options, subject, token: () => Promise.resolve(token) };
}

/** The state of a client's connection. It is `connecting` without a client, and on a server. */
export function useStatus(client: Skein | undefined): Status {
  const subscribe = useCallback((changed: () => void) => client?.watchStatus(changed) ?? (() => undefined), [client]);
  return useSyncExternalStore(subscribe, () => client?.status ?? CONNECTING, () => CONNECTING);
}
