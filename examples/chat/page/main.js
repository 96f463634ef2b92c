// Signs in, connects, and shows the room that the address names.
import { Skein } from '@skein/client';
import { channelOf } from '../rules.js';
import { byId, showError } from './dom.js';
import { isAtEnd } from './messages.js';
import { offerNewRooms } from './new-room.js';
import { RoomView } from './room-view.js';
import { post, signIn, signOut } from './session.js';
import { Sidebar } from './sidebar.js';

const { user, gateways } = await signIn();
const skein = new Skein({
  gateways,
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

let view;
const sidebar = new Sidebar(skein, () => {
  // The user has been invited to the room on the screen, or has joined it.
  if (view.isRefused && sidebar.find(view.channel)) select();
});

function select() {
  const channel = channelOf(new URLSearchParams(`room=${location.hash.slice(1)}`).get('room') || 'general');
  view?.close();
  view = new RoomView(skein, channel, user);
  sidebar.select(channel);
}

byId('chat').hidden = false;
byId('user').textContent = user;
byId('older').onclick = () => view.loadOlder();
byId('scroller').onscroll = ({ target }) => (target.scrollTop < 100 && !isAtEnd() ? view.loadOlder() : view.markRead());
byId('details').onclick = ({ target }) => (target.ariaPressed = byId('chat').classList.toggle('details'));
byId('logout').onclick = () => {
  skein.close();
  signOut();
};
addEventListener('hashchange', select);
document.addEventListener('visibilitychange', () => view.markRead());
// These were unanswered when the page was reloaded.
skein.pending().forEach(({ receipt }) => receipt.catch(showError).finally(() => view.redraw()));
offerNewRooms(skein);
select();
