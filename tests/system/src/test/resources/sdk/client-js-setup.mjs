// What the tests of the installed package share. ClientJsSystemTest passes the settings of its cluster.
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { Skein } from '@skein/client';
import { SkeinApi, TokenSigner } from '@skein/client/server';
import websocket from 'ws';

const settings = JSON.parse(process.argv[2]);
const { jwks, audience } = settings;
export const { gateways, deadGateway, apiKey, webhookPort, webhookSecret } = settings;
const [key] = JSON.parse(jwks).keys;
export const signer = new TokenSigner({ key: Buffer.from(key.k, 'base64url').toString(), keyId: key.kid, audience });
export const api = new SkeinApi({ gateways: [deadGateway, ...gateways], apiKey });
export const allow = { 'default:*': ['subscribe', 'publish', 'history', 'presence'] };

export function connect(t, user, options = {}) {
  const token = () => signer.connectionToken({ user, info: { name: user.toUpperCase() }, allow });
  const client = new Skein({ gateways: [deadGateway, ...gateways], token, websocket, ...options });
  t.after(() => client.close());
  return client;
}

export async function follow(client, channel, options = {}) {
  const messages = [];
  await client.subscribe(channel, { onMessage: (message) => messages.push(message), ...options }).started;
  return messages;
}

export async function eventually(condition) {
  for (const end = Date.now() + 60_000; !(await condition()); await setTimeout(10)) {
    assert.ok(Date.now() < end, String(condition));
  }
}

/** Connects a user for the namespace `teams`, which has participants. */
export function inTeams(t, user, options = {}) {
  const token = () => signer.connectionToken({ user, allow: { 'teams:*': allow['default:*'] } });
  return connect(t, user, { token, ...options });
}
