import { Deferred, Timer } from './async.js';
import type { Connection, Route } from './connection.js';
import { ErrorCode, toError } from './errors.js';

/** A connection takes about so many round trips: TCP, TLS, the upgrade and the connect command. */
const ROUND_TRIPS = 5;
const HEAD_START_MS_MIN = 150;
const UNKNOWN_RTT_MS = 100;
/** The next transport is for a network that blocks the first. It should not win a race on a slow one. */
const TRANSPORT_HEAD_START_MS = 2_000;

/**
 * Connects to the first route that responds. Each gets a head start on the next, so a silent one costs no timeout.
 * Rejects when all have failed, or when one refuses the client or its token.
 */
export async function dial(
  routes: readonly Route[],
  open: (route: Route) => Connection,
  signal: AbortSignal,
): Promise<Connection> {
  const result = new Deferred<Connection>();
  const attempts: Connection[] = [];
  const timer = new Timer();
  let failures = 0;
  let settled = false;
  let winner: Connection | undefined;

  const changesTransport = () => routes[attempts.length]?.transport !== attempts.at(-1)?.route.transport;

  async function tryNext(): Promise<void> {
    const route = routes[attempts.length];
    if (!route || settled) {
      return;
    }
    const connection = open(route);
    attempts.push(connection);
    const leastMs = changesTransport() ? TRANSPORT_HEAD_START_MS : HEAD_START_MS_MIN;
    timer.set(Math.max(leastMs, ROUND_TRIPS * (route.rttMs ?? UNKNOWN_RTT_MS)), start);
    try {
      await connection.opened.promise;
      result.resolve(connection);
    } catch (failure) {
      const { temporary, code } = toError(failure);
      if (!temporary || code === ErrorCode.tokenExpired || ++failures === routes.length) {
        throw failure;
      }
      if (!changesTransport() || failures === attempts.length) {
        start();
      }
    }
  }

  const start = () => void tryNext().catch((failure: unknown) => result.reject(toError(failure)));
  const abort = () => result.reject(toError('aborted'));
  signal.addEventListener('abort', abort);
  (signal.aborted ? abort : start)();
  try {
    winner = await result.promise;
    return winner;
  } finally {
    settled = true;
    timer.clear();
    signal.removeEventListener('abort', abort);
    attempts.filter((each) => each !== winner).forEach((each) => each.close());
  }
}
