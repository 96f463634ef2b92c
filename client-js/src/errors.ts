/** The codes that this package raises or acts on. The manual's error reference lists those of the gateway. */
export const ErrorCode = {
  timeout: 1,
  connectionLost: 2,
  closed: 4,
  internal: 100,
  unauthorized: 101,
  permissionDenied: 103,
  alreadySubscribed: 105,
  limitExceeded: 106,
  badRequest: 107,
  tokenExpired: 109,
  expired: 110,
  tooManyRequests: 111,
  outOfSequence: 190,
  targetNotFound: 192,
  notAuthor: 193,
  versionConflict: 194,
  tooManyChanges: 195,
  slowMode: 196,
  /** Also ends the subscriptions and rooms of a user who leaves or is removed. */
  notParticipant: 197,
  muted: 198,
  roomConflict: 199,
  /** Also when the user has changed. */
  invalidToken: 3500,
} as const;

/** A refusal by the gateway or a hook, or a failure in the client. */
export class SkeinError extends Error {
  override readonly name = 'SkeinError';
  /** The same request may succeed later. */
  readonly temporary: boolean;
  /** The request may have taken effect. If false, it never will. */
  readonly outcomeUnknown: boolean;
  /** After a rate limit or slow mode: how long to wait before a retry. */
  readonly retryAfterMs?: number;

  constructor(
    readonly code: number,
    message: string,
    flags: { temporary?: boolean; outcomeUnknown?: boolean; retryAfterMs?: number } = {},
  ) {
    super(message);
    this.temporary = flags.temporary ?? false;
    this.outcomeUnknown = flags.outcomeUnknown ?? false;
    this.retryAfterMs = flags.retryAfterMs;
  }
}

interface WireError {
  code?: unknown;
  message?: string;
  temporary?: boolean;
  retry_after_ms?: number;
}

/** Converts an error of the protocol. Codes below 100 are the SDK's own, and mean that no response came. */
export function toError(failure: unknown): SkeinError {
  if (failure instanceof SkeinError) {
    return failure;
  }
  const { code, message, temporary, retry_after_ms: retryAfterMs } = Object(failure) as WireError;
  const isKnown = typeof code === 'number' && (code >= ErrorCode.internal || code === ErrorCode.timeout);
  const known = isKnown ? code : ErrorCode.connectionLost;
  const outcomeUnknown = known <= ErrorCode.internal;
  // The gateway keeps a connection for a while after its token has expired, and a refresh may still come.
  const passes = outcomeUnknown || known === ErrorCode.tooManyRequests || known === ErrorCode.tokenExpired;
  const flags = { temporary: passes || temporary === true, outcomeUnknown, retryAfterMs };
  return new SkeinError(known, message ?? String(failure), flags);
}

export function check(valid: boolean, name: string, value: unknown, expected: string): asserts valid {
  if (!valid) {
    throw new SkeinError(ErrorCode.badRequest, `${name}: ${String(value)} (expected: ${expected})`);
  }
}

/** Calls the application. An exception is rethrown as an uncaught one, and leaves the client's state intact. */
export function notify<T>(listener: ((event: T) => void) | undefined, event: T): void {
  try {
    listener?.(event);
  } catch (thrown) {
    queueMicrotask(() => {
      throw thrown;
    });
  }
}
