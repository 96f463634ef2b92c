// The open rooms that every new user joins. Users make all others themselves, and Skein keeps who is in which.
import { ErrorCode, SkeinApi } from '@skein/client/server';
import { channelOf } from '../rules.js';
import { apiKey, gateways } from './settings.js';

const ROOMS = ['general', 'random'];
const OWNER = 'ann';

const api = new SkeinApi({ gateways, apiKey });
/** In place of a table of accounts. It is no room, so no user can read it. */
const accountOf = (user) => channelOf(`account.${user}`);

export async function hasSignedIn(user) {
  return (await api.foldedHistory(accountOf(user), { limit: 1 })).position.serial > 0;
}

/** Only once, so that a removal holds. */
export async function welcome(user) {
  if (await hasSignedIn(user)) return;
  await Promise.all(ROOMS.map(channelOf).map(async (channel) => {
    await api.rooms.forUser(OWNER).change(channel, { action: 'create', open: true }).catch(unlessRefused);
    await api.rooms.forUser(user).change(channel, { action: 'join' }).catch(unlessRefused);
  }));
  await api.publish(accountOf(user), 'signed in');
}

/** The room has changed since it was created, or the user is banned from it. */
function unlessRefused(error) {
  if (![ErrorCode.roomConflict, ErrorCode.notParticipant].includes(error.code)) throw error;
}
