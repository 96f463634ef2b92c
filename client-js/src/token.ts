import { UnauthorizedError } from 'centrifuge';
import { fetchToken } from './async.js';
import { ErrorCode, SkeinError } from './errors.js';

const JWT = /^\s*e[wy][\w-]+\.[\w-]+\.[\w=-]*\s*$/;

/**
 * Fetches tokens from the application, and keeps the last one: the backend that issues them may be in a lost region.
 * It tells a token that the backend has issued from the error page of a backend that is down.
 */
export class TokenSource {
  /** Undefined if one must be fetched. */
  token?: string;
  #issuesJwts = false;

  constructor(private readonly source: () => Promise<string>) {}

  /** Rejects with the application's `UnauthorizedError`, or else with a temporary error. */
  async fetch(): Promise<string> {
    const token = await fetchToken(async () => this.source()).then((text: unknown) => text ?? '', failed);
    // A gateway would close the connection for good. Other credentials can be valid, but not in turn with JWTs.
    if (typeof token !== 'string' || (this.#issuesJwts && !JWT.test(token))) {
      throw temporary('token: malformed (expected: a JWT)');
    }
    this.#issuesJwts = JWT.test(token);
    return (this.token = token);
  }

  /**
   * Forgets a token that a gateway has refused, and returns whether the next one may fare better.
   *
   * @param kept whether it was fetched for an earlier attempt
   */
  refused(kept: boolean): boolean {
    this.token = undefined;
    return kept || !this.#issuesJwts;
  }
}

/** An error of the application may have a `code`, which is not the protocol's. */
function failed(failure: unknown): never {
  const { message } = Object(failure) as { message?: string };
  throw failure instanceof UnauthorizedError ? failure : temporary(message ?? String(failure));
}

function temporary(message: string): SkeinError {
  return new SkeinError(ErrorCode.connectionLost, message, { temporary: true });
}
