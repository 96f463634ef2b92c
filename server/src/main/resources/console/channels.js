// The channel page. The address holds the open channel, so that links, reloading and the back button work.

import { call, explain, sleep } from './api.js';
import { ChannelList } from './channel-list.js';
import { offerSignOut } from './credential.js';
import { byId } from './dom.js';
import { MemberList } from './members.js';
import { MessageBrowser } from './messages.js';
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

const browser = new MessageBrowser((channel, lastSerial) => list.update(channel, lastSerial));
const members = new MemberList();
const linked = address().get('search') ?? address().get('channel') ?? '';
const namespace = [linked.split(':')[0], 'default', namespaces[0]].find((name) => namespaces.includes(name));
const list = new ChannelList(namespaces, namespace, address().get('search') ?? '');

function route() {
  const channel = address().get('channel');
  list.select(channel);
  browser.open(channel, Number(address().get('serial')) || null);
  members.open(channel);
}

window.addEventListener('hashchange', route);
route();
