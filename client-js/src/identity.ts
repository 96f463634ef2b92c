import { check, ErrorCode, SkeinError } from './errors.js';

/** Who a connection acts as. A guest's name is empty. */
export interface Identity {
  /** As the gateway names the user. A gateway before 0.2.0 does not tell. */
  user?: string;
  /** The token's `sub`. It counts only where `user` is unknown, because an issuer can use another claim. */
  subject?: string;
}

/** Ties a client and its outbox to one user: the first that it learns of. */
export class UserBinding {
  identity?: Identity;
  /** The identity is that of an earlier page's messages, and nothing shows yet that this page has the same user. */
  inherited = false;

  constructor(private readonly expected?: string) {
    check(expected === undefined || typeof expected === 'string', 'user', expected, 'the name of the signed-in user');
    this.identity = expected === undefined ? undefined : { user: expected };
  }

  /** Continues with an earlier page's user. Without messages, only if `label` is their name: others may share it. */
  restore(json: string, label: string, hasMessages: boolean): void {
    const stored = parse(json);
    const name = stored.user ?? stored.subject;
    const isNamed = label !== '' && name === (this.expected ?? label);
    if (name !== undefined && (hasMessages || isNamed)) {
      this.identity = stored;
      this.inherited = !isNamed;
    }
  }

  /** Whether messages that another page has stored are this user's. If it knows none yet, it continues with theirs. */
  shares(json: string, label: string): boolean {
    if (!this.identity) {
      this.restore(json, label, true);
    }
    return !conflict(parse(json), this.identity ?? {});
  }

  /** The first token names the user even if it expires before any gateway has seen it. */
  presume(subject: string | undefined): void {
    this.identity ??= subject ? { subject } : undefined;
  }

  /** Returns the refusal if a new connection is another user's. Its code is that of a refused token refresh. */
  admit(next: Identity): SkeinError | undefined {
    const known = this.identity ?? {};
    const refusal = mismatch(next.user, this.expected) ?? conflict(next, known);
    if (!refusal) {
      this.identity = { user: next.user ?? known.user, subject: next.subject };
      this.inherited = false;
    }
    return refusal;
  }
}

/** Empty without a token, and undefined if it is not a JWT with a subject. The gateway verifies the token. */
export function subjectOf(token: string): string | undefined {
  try {
    const binary = atob((token.split('.')[1] ?? '').replace(/-/g, '+').replace(/_/g, '/'));
    const json = decodeURIComponent(binary.replace(/[%\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`));
    return token === '' ? '' : text((JSON.parse(json) as { sub?: unknown }).sub);
  } catch {
    return undefined;
  }
}

function conflict(next: Identity, known: Identity): SkeinError | undefined {
  const by = known.user !== undefined && next.user !== undefined ? 'user' : 'subject';
  return mismatch(next[by], known[by]);
}

function mismatch(user?: string, expected?: string): SkeinError | undefined {
  return user === undefined || expected === undefined || user === expected
    ? undefined
    : new SkeinError(ErrorCode.invalidToken, `user: ${user || 'a guest'} (expected: ${expected || 'a guest'})`);
}

function parse(json: string): Identity {
  try {
    const { user, subject } = JSON.parse(json) as Record<string, unknown>;
    return { user: text(user), subject: text(subject) };
  } catch {
    return {};
  }
}

function text(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}
