// Signs in, connects, and shows the room that the address names.
import { Skein } from '@skein/client';
import { currentAddress } from './address.js';
import { keepUnsent } from './composer.js';
import { showDetails } from './details.js';
import { byId } from './dom.js';
import { draftOf } from './drafts.js';
import { showError } from './errors.js';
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
  if (view.isRefused && sidebar.find(view.address.channel)?.own.joined > view.lastSerial) select();
});

function select() {
  const address = currentAddress();
  view?.close();
  view = new RoomView(skein, address, user, () => sidebar.find(address.channel));
  sidebar.select(address.channel);
}

byId('chat').hidden = false;
byId('user').textContent = user;
byId('older').onclick = () => view.loadOlder();
byId('scroller').onscroll = () => view.scrolled();
byId('latest').onclick = () => view.showLatest();
byId('details').onclick = ({ target }) => {
  showDetails(target.ariaPressed !== 'true');
  view.redraw();
};
byId('logout').onclick = () => {
  skein.close();
  signOut();
};
addEventListener('hashchange', select);
document.addEventListener('visibilitychange', () => view.markRead());
// These were unanswered when the page was reloaded.
for (const { channel, thread, data, receipt } of skein.pending()) {
  receipt
    .catch((error) => (data?.text ? keepUnsent(draftOf(channel, thread), data.text, error) : showError(error)))
    .finally(() => view.redraw());
}
offerNewRooms(skein);
select();
