// The session with the chat's own backend. Each tab has its own, so that one browser can show two users.
import { UnauthorizedError } from '@skein/client';
import { byId } from './dom.js';
import { hideBanner, showError } from './errors.js';

/** An UnauthorizedError tells the Skein client not to ask for the token again. */
export async function post(path, request = {}) {
  const headers = { authorization: `Bearer ${sessionStorage.getItem('session')}` };
  const response = await fetch(path, { method: 'POST', headers, body: JSON.stringify(request) });
  const result = await response.json();
  if (response.ok) return result;
  throw [401, 403].includes(response.status) ? new UnauthorizedError(result.error) : new Error(result.error);
}

/** Resolves to the user's profile, after showing the form if needed. */
export async function signIn() {
  const known = sessionStorage.getItem('session') && await post('/profile').catch(() => undefined);
  if (known) return known;
  byId('login').hidden = false;
  byId('name').focus();
  const { session } = await new Promise((resolve) => {
    byId('login').onsubmit = (event) => {
      event.preventDefault();
      post('/login', { name: byId('name').value }).then(resolve, showError);
    };
  });
  sessionStorage.setItem('session', session);
  byId('login').hidden = true;
  hideBanner();
  return post('/profile');
}

export function signOut() {
  sessionStorage.removeItem('session');
  sessionStorage.removeItem('drafts');
  location.reload();
}
