// The dialog that creates a room, joins an open one, or starts a direct conversation.
import { ErrorCode } from '@skein/client';
import { channelOf, NAME, nameOf, NAMESPACE } from '../rules.js';
import { hashOf } from './address.js';
import { byId, element } from './dom.js';
import { sentenceOf } from './errors.js';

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
  byId('join').addEventListener('click', () => suggest(rooms));
  byId('answer').oninput = () => byId('directory').hidden || suggest(rooms);
}

/** Lists the open rooms whose names begin with what the user has typed. */
async function suggest(rooms) {
  const typed = byId('answer').value;
  byId('directory').hidden = false;
  const page = await rooms.directory(NAMESPACE, { prefix: typed.trim().toLowerCase(), limit: 8 }).catch(() => ({}));
  if (typed !== byId('answer').value) return;
  byId('directory').replaceChildren(...(page.rooms ?? []).map(({ channel, participants }) => element('button', {
    onclick: () => (byId('answer').value = nameOf(channel)),
  }, `# ${nameOf(channel)} `, element('small', {}, String(participants)))));
}

/** `enter` resolves to the room's channel. */
function offer(id, question, enter) {
  byId(id).onclick = () => {
    byId('question').textContent = question;
    byId('problem').textContent = '';
    byId('privacy').hidden = id !== 'create';
    byId('directory').hidden = true;
    byId('new-room').reset();
    byId('new-room').onsubmit = (event) => {
      event.preventDefault();
      submit(enter).catch((error) => (byId('problem').textContent = sentenceOf(error, REASONS)));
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
