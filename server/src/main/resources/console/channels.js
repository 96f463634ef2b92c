// The channel page. The address holds the open channel, so that links, reloading and the back button work.

import { call, explain, sleep } from './api.js';
import { ChannelList } from './channel-list.js';
import { byId } from './dom.js';
import { FoldedHistory } from './folded.js';
import { MemberList } from './members.js';
import { MessageBrowser } from './messages.js';
import { offer, openPage } from './page.js';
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
await openPage();
const namespaces = await loadNamespaces();
const folded = new FoldedHistory((row) => browser.remove(row.serial));
const room = new RoomPanel();
const browser = new MessageBrowser({
  progressed(channel, lastSerial) {
    list.update(channel, lastSerial);
    folded.refresh();
  },
  sought: (serial) => folded.seek(serial),
});
const members = new MemberList();
const linked = address().get('search') ?? address().get('channel') ?? '';
const namespace = [linked.split(':')[0], 'default', namespaces[0]].find((name) => namespaces.includes(name));
const list = new ChannelList(namespaces, namespace, address().get('search') ?? '');

// Shows the parts that the channel's namespace has, and that the key may use.
async function open(channel, serial) {
  const [settings, { may }] = await Promise.all([
    call('namespace', { namespace: channel.includes(':') ? channel.split(':')[0] : 'default' }),
    call('rights', { channel }),
  ]);
  if (channel === address().get('channel')) {
    offer(byId('browser'), may);
    folded.open(settings.changes ? channel : null);
    room.open(settings.rooms.participants ? channel : null);
    members.open(channel);
    browser.open(channel, serial, may.includes('subscribe'));
  }
}

function route() {
  const channel = address().get('channel');
  list.select(channel);
  [folded, room, members, browser].forEach((part) => part.open(null));
  showText(byId('no-channel'), channel ? 'Opening the channel.' : 'Choose a channel to see its messages.');
  if (channel) {
    open(channel, Number(address().get('serial')) || null)
      .catch((failure) => channel === address().get('channel') && showText(byId('no-channel'), explain(failure)));
  }
}

window.addEventListener('hashchange', route);
route();
