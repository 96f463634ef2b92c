// Who the users are, and what Skein lets them do. A real application reads this from its database.
import { TokenSigner } from '@skein/client/server';
import { jwtVerify, SignJWT } from 'jose';
import { HttpError } from './http.js';
import { gateways, sessionSecret, tokenSecret } from './settings.js';

export const BOT = 'bot';

const MODERATORS = ['ann'];
/** A `$` makes a channel private: it needs a subscription token. */
const ROOMS = [
  { name: 'general', channel: 'chat:general' },
  { name: 'random', channel: 'chat:random' },
  { name: 'staff', channel: 'chat:$staff', members: ['ann', 'bob'] },
];
const TOKEN_SECONDS = 900;

const signer = new TokenSigner({ key: tokenSecret });
const sessionKey = new TextEncoder().encode(sessionSecret);

/** This example trusts any name. Check a password here. */
export async function login(request) {
  const { name } = request.json();
  const user = typeof name === 'string' ? name.trim().toLowerCase() : '';
  if (!/^[\p{L}\p{N}_-]{1,24}$/u.test(user) || user === BOT) {
    throw new HttpError(400, `Choose a name of 1 to 24 letters or digits, other than "${BOT}".`);
  }
  const session = new SignJWT({ sub: user }).setProtectedHeader({ alg: 'HS256' }).setExpirationTime('12h');
  return { session: await session.sign(sessionKey) };
}

export async function profile(request) {
  const user = await authenticate(request);
  const rooms = roomsOf(user).map(({ name, channel, members }) => ({ name, channel, isPrivate: Boolean(members) }));
  return { user, moderator: MODERATORS.includes(user), rooms, gateways };
}

/** A connection token, or with `channel` a subscription token. */
export async function token(request) {
  const user = await authenticate(request);
  const { channel } = request.json();
  const channels = roomsOf(user).map((room) => room.channel);
  if (channel === undefined) {
    const permissions = ['subscribe', 'publish', 'history', ...(MODERATORS.includes(user) ? ['delete'] : [])];
    const allow = Object.fromEntries(channels.map((each) => [each, permissions]));
    return signer.connectionToken({ user, allow, ttlSeconds: TOKEN_SECONDS });
  }
  if (!channels.includes(channel)) throw new HttpError(403, 'You are not a member of this room.');
  return signer.subscriptionToken({ user, channel, ttlSeconds: TOKEN_SECONDS });
}

function roomsOf(user) {
  return ROOMS.filter(({ members }) => members?.includes(user) ?? true);
}

async function authenticate({ headers }) {
  try {
    return (await jwtVerify(headers.authorization.replace('Bearer ', ''), sessionKey)).payload.sub;
  } catch {
    throw new HttpError(401, 'Please sign in.');
  }
}
