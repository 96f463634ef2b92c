// Whether the page follows new messages. Only scrolling up stops that, and not a change of the layout.
import { byId } from './dom.js';

const NEAR_PIXELS = 40;
const scroller = byId('scroller');
let follows = true;
let lastTop = 0;

export const isFollowing = () => follows;
export const isNearTop = () => scroller.scrollTop < 100;
export const isNearEnd = () => scroller.scrollHeight - scroller.scrollTop - scroller.clientHeight < NEAR_PIXELS;

export function follow() {
  follows = true;
  scroller.scrollTop = scroller.scrollHeight;
  lastTop = scroller.scrollTop;
}

export function stopFollowing() {
  follows = false;
}

/** Puts a message near the top, with a little of what precedes it. */
export function scrollTo(item) {
  scroller.scrollTop = item.offsetTop - 2 * NEAR_PIXELS;
  lastTop = scroller.scrollTop;
  follows = isNearEnd();
}

scroller.addEventListener('scroll', () => {
  follows = isNearEnd() || (follows && scroller.scrollTop >= lastTop);
  lastTop = scroller.scrollTop;
});
new ResizeObserver(() => follows && follow()).observe(scroller);
