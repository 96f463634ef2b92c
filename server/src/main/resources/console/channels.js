// The channel page. The address holds the open channel, so that links, reloading and the back button work.

import { call, explain, sleep } from './api.js';
import { ChannelList } from './channel-list.js';
import { offerSignOut } from './credential.js';
import { byId } from './dom.js';
import { FoldedHistory } from './folded.js';
import { MemberList } from './members.js';
import { MessageBrowser } from './messages.js';
import { RoomPanel } from './room.js';
import { showText } from './text.js';

const RETRY_MS = 2_000;

async function loadNamespaces() {
  for (;;) {
    try {
      return (await call('namespaces')).namespaces;
    } catch (failure) {
      showText(byId('list-problem'), explain(failure));
      await sleep(RETRY_MS);
    }
  }
}

const address = () => new URLSearchParams(location.hash.slice(1));
const namespaces = await loadNamespaces();
offerSignOut(document.querySelector('nav'));

const folded = new FoldedHistory();
const room = new RoomPanel();
const browser = new MessageBrowser((channel, lastSerial) => {
  list.update(channel, lastSerial);
  folded.refresh();
});
const members = new MemberList();
const linked = address().get('search') ?? address().get('channel') ?? '';
const namespace = [linked.split(':')[0], 'default', namespaces[0]].find((name) => namespaces.includes(name));
const list = new ChannelList(namespaces, namespace, address().get('search') ?? '');

// Shows the parts that the channel's namespace has.
async function openOptionalParts(channel) {
  folded.open(null);
  room.open(null);
  if (channel) {
    const settings = await call('namespace', { namespace: channel.includes(':') ? channel.split(':')[0] : 'default' });
    if (channel === address().get('channel')) {
      folded.open(settings.changes ? channel : null);
      room.open(settings.rooms.participants ? channel : null);
    }
  }
}

function route() {
  const channel = address().get('channel');
  list.select(channel);
  browser.open(channel, Number(address().get('serial')) || null);
  members.open(channel);
  openOptionalParts(channel).catch((failure) => showText(byId('messages-problem'), explain(failure)));
}

window.addEventListener('hashchange', route);
route();
