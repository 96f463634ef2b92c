'use strict';

const SHOWN_MAX = 200;
const byId = id => document.getElementById(id);
const showStatus = text => { byId('status').textContent = text; };

let room;

async function post(path, body) {
  const response = await fetch(path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  });
  const result = await response.json();
  if (!response.ok) {
    throw new Error(result.error);
  }
  return result;
}

// Users' text goes into textContent and never into markup. <bdi> keeps its direction from affecting its neighbours.
function listItem(...texts) {
  const item = document.createElement('li');
  item.append(...texts.map(textContent => Object.assign(document.createElement('bdi'), { textContent })));
  return item;
}

// History and live messages overlap and arrive in any order. The offset, which is Skein's serial, sorts them.
function showMessage({ offset, data }) {
  const list = byId('messages');
  const next = [...list.children].find(item => Number(item.dataset.offset) >= offset);
  if (Number(next?.dataset.offset) === offset) {
    return;
  }
  const item = listItem(data?.user, data?.text);
  item.dataset.offset = offset;
  list.insertBefore(item, next ?? null);
  if (list.childElementCount > SHOWN_MAX) {
    list.firstElementChild.remove();
  }
  list.scrollTop = list.scrollHeight;
}

async function showMembers() {
  const { clients } = await room.presence();
  // A node without --token-secret ignores tokens, and knows no names.
  const names = new Set(Object.values(clients).map(client => client.user || 'anonymous'));
  byId('members').replaceChildren(...[...names].sort().map(name => listItem(name)));
}

async function join(name) {
  if (typeof Centrifuge === 'undefined') {
    throw new Error('Cannot load the SDK from the gateway. Is skein dev running, and was it built with npm?');
  }
  const login = await post('/login', { name });
  const client = new Centrifuge(login.websocket, {
    token: login.token,
    getToken: async () => (await post('/login', { name })).token,
  });
  room = client.newSubscription(login.channel, { recoverable: true, joinLeave: true });
  const report = error => showStatus(error.message);
  client.on('connecting', () => showStatus('Connecting…'));
  client.on('disconnected', ({ reason }) => showStatus(`Disconnected: ${reason}`));
  room.on('unsubscribed', ({ reason }) => showStatus(`Unsubscribed: ${reason}`));
  room.on('publication', showMessage);
  room.on('join', () => showMembers().catch(report));
  room.on('leave', () => showMembers().catch(report));
  room.on('subscribed', ({ recovered }) => {
    showStatus('Connected');
    showMembers().catch(report);
    // After a short disconnection, the SDK has already fetched the missed messages.
    if (!recovered) {
      room.history({ limit: 50, reverse: true }).then(page => page.publications.forEach(showMessage), report);
    }
  });
  room.subscribe();
  client.connect();
  byId('login').hidden = true;
  byId('room').hidden = false;
  byId('text').focus();
}

async function send(text) {
  byId('text').value = '';
  try {
    // The backend's publish hook adds the sender, or refuses the message.
    await room.publish({ text });
    showStatus('Connected');
  } catch (error) {
    byId('text').value ||= text;
    throw error;
  }
}

function onSubmit(form, input, action) {
  byId(form).addEventListener('submit', event => {
    event.preventDefault();
    action(byId(input).value).catch(error => showStatus(error.message));
  });
}

onSubmit('login', 'name', join);
onSubmit('send', 'text', send);
