import { Deferred, Timer } from './async.js';
import type { Connection } from './connection.js';
import { ErrorCode, toError } from './errors.js';
import type { Candidate } from './regions.js';

/** A connection takes about so many round trips: TCP, TLS, the upgrade and the connect command. */
const ROUND_TRIPS = 5;
const HEAD_START_MS_MIN = 150;
const UNKNOWN_RTT_MS = 100;

/**
 * Connects to the first candidate that responds. Each gets a head start on the next, so a silent one costs no timeout.
 * Rejects when all have failed, or when one refuses the client or its token.
 */
export async function dial(
  candidates: readonly Candidate[],
  open: (url: string) => Connection,
  signal: AbortSignal,
): Promise<Connection> {
  if (signal.aborted) {
    throw toError('aborted');
  }
  const result = new Deferred<Connection>();
  const attempts: Connection[] = [];
  const timer = new Timer();
  let failures = 0;
  let settled = false;
  let winner: Connection | undefined;

  async function tryNext(): Promise<void> {
    const candidate = candidates[attempts.length];
    if (!candidate || settled) {
      return;
    }
    timer.set(Math.max(HEAD_START_MS_MIN, ROUND_TRIPS * (candidate.rttMs ?? UNKNOWN_RTT_MS)), start);
    const connection = open(candidate.url);
    attempts.push(connection);
    try {
      await connection.opened.promise;
      result.resolve(connection);
    } catch (failure) {
      const { temporary, code } = toError(failure);
      if (!temporary || code === ErrorCode.tokenExpired || ++failures === candidates.length) {
        throw failure;
      }
      start();
    }
  }

  const start = () => void tryNext().catch((failure: unknown) => result.reject(toError(failure)));
  const abort = () => result.reject(toError('aborted'));
  signal.addEventListener('abort', abort);
  start();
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
