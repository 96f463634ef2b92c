// Who the users are, and what Skein lets them do. A real application reads this from its database.
import { TokenSigner } from '@skein/client/server';
import { jwtVerify, SignJWT } from 'jose';
import { channelOf, NAME } from '../rules.js';
import { HttpError } from './http.js';
import { hasSignedIn, welcome } from './rooms.js';
import { gateways, sessionSecret, tokenSecret } from './settings.js';

export const BOT = 'bot';

const TOKEN_SECONDS = 900;

const signer = new TokenSigner({ key: tokenSecret });
const sessionKey = new TextEncoder().encode(sessionSecret);

/** This example trusts any name. Check a password here. */
export async function login(request) {
  const { name } = request.json();
  const user = typeof name === 'string' ? name.trim().toLowerCase() : '';
  if (!NAME.test(user) || user === BOT) {
    throw new HttpError(400, `Choose a name of 1 to 24 letters or digits, other than "${BOT}".`);
  }
  await welcome(user);
  const session = new SignJWT({ sub: user }).setProtectedHeader({ alg: 'HS256' }).setExpirationTime('12h');
  return { session: await session.sign(sessionKey) };
}

export async function profile(request) {
  return { user: await authenticate(request), gateways };
}

/** Whether anybody has signed in with a name. */
export async function known(request) {
  await authenticate(request);
  const { user } = request.json();
  return typeof user === 'string' && NAME.test(user) && hasSignedIn(user);
}

/** The token names no rooms. Skein admits a user to those in which they are a participant, with their role there. */
export async function token(request) {
  const allow = { [channelOf('*')]: ['subscribe', 'publish', 'history', 'presence'] };
  return signer.connectionToken({ user: await authenticate(request), allow, ttlSeconds: TOKEN_SECONDS });
}

async function authenticate({ headers }) {
  try {
    return (await jwtVerify(headers.authorization.replace('Bearer ', ''), sessionKey)).payload.sub;
  } catch {
    throw new HttpError(401, 'Please sign in.');
  }
}
