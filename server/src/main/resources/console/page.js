// What all pages share: signing in, the navigation, and offering only what the key may do.
import { call, explain, sleep } from './api.js';
import { authorization, signOut } from './credential.js';
import { el } from './dom.js';

const RETRY_MS = 2_000;

// The path, the title, and what the key needs.
const PAGES = [
  ['/console', 'Cluster', 'operate'],
  ['/console/namespaces', 'Namespaces', 'manage'],
  ['/console/channels', 'Channels'],
  ['/console/groups', 'Groups', 'manage'],
  ['/console/keys', 'Keys', 'manage'],
  ['/console/audit', 'Audit', 'audit'],
  ['/console/chat', 'Chat', 'operate'],
];

// The style sheet hides an element with `data-needs` unless an ancestor has that word in `data-may`.
export function offer(place, may) {
  place.dataset.may = may.join(' ');
}

// The second click of a double click, or a key that is held down, would act again or hit what replaced the button.
function ignoreRepeat(event) {
  const repeated = event.detail > 1 || (event.repeat && event.key === 'Enter');
  if (repeated && event.target.closest('button:not([data-repeats]), input')) {
    event.preventDefault();
    event.stopPropagation();
  }
}

async function signIn(nav) {
  for (;; await sleep(RETRY_MS)) {
    try {
      return await call('session');
    } catch (failure) {
      nav.replaceChildren(el('span', { class: 'refused', role: 'alert' }, explain(failure)));
    }
  }
}

// Resolves to `{holder, tenant, may}`. A key that cannot use this page is sent to the first one that it can use.
export async function openPage() {
  const nav = document.querySelector('nav');
  const session = await signIn(nav);
  const pages = PAGES.filter(([, , needs]) => !needs || session.may.includes(needs));
  const here = location.pathname.replace(/\/$/, '');
  if (!pages.some(([path]) => path === here)) {
    location.replace(pages[0][0]);
    await new Promise(() => {});
  }
  nav.replaceChildren(...pages.map(([href, title]) =>
    el('a', { class: 'button', href, 'aria-current': href === here && 'page' }, title)));
  if (authorization().authorization) {
    const attributes = { id: 'sign-out', class: 'button', type: 'button', title: session.holder };
    nav.appendChild(el('button', attributes, 'Sign out')).onclick = signOut;
  }
  offer(document.body, session.may);
  ['click', 'keydown'].forEach((type) => document.addEventListener(type, ignoreRepeat, { capture: true }));
  return session;
}
