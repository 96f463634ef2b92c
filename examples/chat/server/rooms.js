// The open rooms that every user is in. Users make all others themselves, and Skein keeps who is in which.
import { ErrorCode, SkeinApi } from '@skein/client/server';
import { channelOf } from '../rules.js';
import { apiKey, gateways } from './settings.js';

const ROOMS = ['general', 'random'];
const OWNER = 'ann';

const { rooms } = new SkeinApi({ gateways, apiKey });

export function joinCommonRooms(user) {
  return Promise.all(ROOMS.map(channelOf).map(async (channel) => {
    await rooms.forUser(OWNER).change(channel, { action: 'create', open: true }).catch(unlessRefused);
    await rooms.forUser(user).change(channel, { action: 'join' }).catch(unlessRefused);
  }));
}

/** The room has changed since it was created, or the user is banned from it. */
function unlessRefused(error) {
  if (![ErrorCode.roomConflict, ErrorCode.notParticipant].includes(error.code)) throw error;
}
