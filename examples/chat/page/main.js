// Signs in, connects, and opens the user's rooms.
import { Skein } from '@skein/client';
import { composeIn, edit } from './composer.js';
import { byId, coalesced, element, showError } from './dom.js';
import { drawMessages, isAtEnd, scrollToEnd } from './messages.js';
import { post, signIn, signOut } from './session.js';
import { Typing } from './typing.js';

const profile = await signIn();
const { user } = profile;
const skein = new Skein({
  gateways: profile.gateways,
  // On one machine all regions are equally near, so ?region=eu chooses one.
  region: new URLSearchParams(location.search).get('region') ?? undefined,
  token: () => post('/token'),
  user,
  outbox: { storage: sessionStorage, user },
  onStatus: ({ state, region, error }) => {
    Object.assign(byId('status'), { className: state, textContent: region ? `region ${region}` : state });
    if (state === 'closed') showError(error);
  },
});

let current;
let loadingOlder;

const redraw = coalesced(0, () => {
  if (!current) return;
  const pending = skein.pending().filter(({ channel, change }) => channel === current.channel && !change);
  drawMessages(current.room, pending, profile, edit);
  byId('typing').textContent = current.typing.text;
  markRead();
});

// Every subscriber gets each marker, so a busy room gets at most one a second from each reader.
const markRead = coalesced(1_000, () => {
  if (!document.hidden && isAtEnd() && skein.status.state === 'connected') current?.room.markRead().catch(() => {});
});

const countUnread = coalesced(500, async () => {
  const open = rooms.filter(({ room }) => room);
  const counts = await skein.unread(open.map(({ channel }) => channel)).catch(() => []);
  counts.forEach(({ count, more }, i) => (open[i].badge.textContent = count ? `${count}${more ? '+' : ''}` : ''));
});

const rooms = profile.rooms.map(({ name, channel, isPrivate }) => {
  const badge = element('span', { className: 'badge' });
  const link = element('a', { href: `#${name}` }, `# ${name}`, isPrivate && element('small', {}, 'private'), badge);
  return { channel, isPrivate, badge, link, draft: { text: '' }, typing: new Typing(skein, channel, user, redraw) };
});

async function open(entry) {
  const { channel, isPrivate, typing } = entry;
  entry.room = await skein.openRoom(channel, {
    user,
    token: isPrivate ? () => post('/token', { channel }) : undefined,
    onUpdate: () => {
      redraw();
      countUnread();
    },
    onMessage: (message) => typing.received(message),
    everyChange: false,
    onError: showError,
  });
  countUnread();
  select();
}

function select() {
  const chosen = rooms.find(({ link }) => link.hash === location.hash) ?? rooms[0];
  if (!chosen.room || chosen === current) return;
  current = chosen;
  rooms.forEach((each) => (each.link.ariaCurrent = each === chosen));
  composeIn(chosen, redraw);
  scrollToEnd();
  redraw();
}

function loadOlder() {
  loadingOlder ??= current?.room.loadOlder().catch(showError).finally(() => (loadingOlder = undefined));
}

byId('chat').hidden = false;
byId('user').textContent = user;
byId('rooms').append(...rooms.map(({ link }) => link));
byId('older').onclick = loadOlder;
byId('scroller').onscroll = ({ target }) => (target.scrollTop < 100 && !isAtEnd() ? loadOlder() : markRead());
byId('logout').onclick = () => {
  skein.close();
  signOut();
};
addEventListener('hashchange', select);
document.addEventListener('visibilitychange', markRead);
// These were unanswered when the page was reloaded.
skein.pending().forEach(({ receipt }) => receipt.catch(showError).finally(redraw));
rooms.forEach((entry) => open(entry).catch(showError));
