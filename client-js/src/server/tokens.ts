import type { CryptoKey, JWK, JWTPayload, KeyObject } from 'jose';
import { randomId } from '../async.js';
import { check } from '../errors.js';

export type Permission = 'subscribe' | 'publish' | 'history' | 'presence' | 'delete';

export interface SignerOptions {
  /** The issuer's HMAC secret, or a private key. */
  key: string | CryptoKey | KeyObject | JWK;
  /** HS256 for a secret. A private key needs one, such as ES256. */
  algorithm?: string;
  keyId?: string;
  /** `skein` by default. */
  audience?: string;
  issuer?: string;
}

interface Claims {
  user: string;
  /** Shown to others with each message. */
  info?: unknown;
  /** 3,600 by default. */
  ttlSeconds?: number;
  /** By which the token can be revoked; random by default. */
  id?: string;
}

/** Signs the tokens that `node.access.tokens` accepts. */
export class TokenSigner {
  readonly #options: SignerOptions;

  constructor(options: SignerOptions) {
    check(Boolean(options.key), 'key', 'missing', 'a secret or a private key');
    check(typeof options.key === 'string' || Boolean(options.algorithm), 'algorithm', 'missing', 'one for the key');
    this.#options = options;
  }

  /** `allow` maps channels and patterns to permissions, such as `{ 'chat:*': ['subscribe'] }`. */
  connectionToken({ allow, ...claims }: Claims & { allow?: Record<string, Permission[]> }): Promise<string> {
    const caps = allow && Object.entries(allow).map(([channels, permissions]) => ({ channels, permissions }));
    return this.#sign(claims, { caps });
  }

  /** Admits a user to one channel, such as a private one. */
  async subscriptionToken(
    { channel, allow, ...claims }: Claims & { channel: string; allow?: ('publish' | 'history' | 'presence')[] },
  ): Promise<string> {
    check(Boolean(channel), 'channel', 'missing', 'a channel');
    return this.#sign(claims, { channel, allow });
  }

  async #sign({ user, info, ttlSeconds = 3_600, id = randomId() }: Claims, more: JWTPayload): Promise<string> {
    check(typeof user === 'string', 'user', user, 'a string');
    check(Number.isInteger(ttlSeconds) && ttlSeconds > 0, 'ttlSeconds', ttlSeconds, '1 or more');
    const { key, algorithm = 'HS256', keyId, audience = 'skein', issuer } = this.#options;
    const iat = Math.floor(Date.now() / 1_000);
    // jose is only an ES module. Loading it here lets CommonJS use the rest of this entry point on any runtime.
    const { SignJWT } = await import('jose');
    return new SignJWT({ sub: user, aud: audience, iss: issuer, iat, exp: iat + ttlSeconds, jti: id, info, ...more })
      .setProtectedHeader({ alg: algorithm, kid: keyId })
      .sign(typeof key === 'string' ? new TextEncoder().encode(key) : key);
  }
}
