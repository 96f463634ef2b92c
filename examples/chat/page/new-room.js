// The dialog that creates a room, joins an open one, or starts a direct conversation.
import { ErrorCode } from '@skein/client';
import { channelOf, NAME, NAMESPACE } from '../rules.js';
import { byId } from './dom.js';
import { hashOf } from './sidebar.js';

const REASONS = {
  [ErrorCode.roomConflict]: 'That name is taken, or you are banned there.',
  [ErrorCode.notParticipant]: 'There is no open room of that name.',
};

export function offerNewRooms({ rooms }) {
  const change = async (name, fields) => {
    await rooms.change(channelOf(name), fields);
    return channelOf(name);
  };
  offer('create', 'Name of the room', (name) => change(name, { action: 'create', open: !byId('private').checked }));
  offer('join', 'Name of an open room', (name) => change(name, { action: 'join' }));
  offer('direct', 'Name of the user', (name) => rooms.openDirect(NAMESPACE, name));
  byId('dismiss').onclick = () => byId('dialog').close();
}

/** `enter` resolves to the room's channel. */
function offer(id, question, enter) {
  byId(id).onclick = () => {
    byId('question').textContent = question;
    byId('problem').textContent = '';
    byId('privacy').hidden = id !== 'create';
    byId('new-room').reset();
    byId('new-room').onsubmit = (event) => {
      event.preventDefault();
      submit(enter).catch(({ code, message }) => (byId('problem').textContent = REASONS[code] ?? message));
    };
    byId('dialog').showModal();
  };
}

async function submit(enter) {
  const name = byId('answer').value.trim().toLowerCase();
  if (!NAME.test(name)) throw new Error('Use 1 to 24 letters or digits.');
  const channel = await enter(name);
  byId('dialog').close();
  location.hash = hashOf(channel);
}
