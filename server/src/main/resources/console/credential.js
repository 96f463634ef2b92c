// The operator's API key. It is kept for this tab only.

import { el } from './dom.js';

const KEY = 'skein-credential';

// Shared by all requests that wait for the same dialog.
let asking = null;

function hasCredential() {
  return Boolean(sessionStorage.getItem(KEY));
}

// The headers that authenticate a request.
export function authorization() {
  return hasCredential() ? { authorization: `apikey ${sessionStorage.getItem(KEY)}` } : {};
}

// Asks for a key, and resolves when there is one. `refusal` says what was wrong with the present key.
export function askForKey(refusal) {
  asking ??= new Promise((given) => {
    // A header cannot carry other characters.
    const input = el('input', {
      id: 'credential', type: 'password', autocomplete: 'off', spellcheck: 'false', required: true, pattern: '[ -~]+',
    });
    const form = el('form', { id: 'sign-in-form' },
      el('h2', {}, 'Sign in'),
      el('label', { for: 'credential', class: 'quiet' },
        'An API key (', el('code', {}, 'id.secret'), '). You see what it allows. It stays in this tab.'),
      input,
      el('p', { id: 'refused', class: 'refused', role: 'alert' }, hasCredential() ? refusal : ''),
      el('button', { class: 'button primary' }, 'Sign in'));
    const dialog = el('dialog', { id: 'sign-in' }, form);
    // Escape must not leave a page that waits for a dialog which is gone.
    dialog.onclose = () => dialog.isConnected && dialog.showModal();
    form.onsubmit = (event) => {
      event.preventDefault();
      sessionStorage.setItem(KEY, input.value.trim());
      dialog.remove();
      asking = null;
      given();
    };
    document.body.classList.remove('waiting');
    document.body.append(dialog);
    dialog.showModal();
  });
  return asking;
}

// Forgets the key, so that the page asks for another one.
export function signOut() {
  sessionStorage.removeItem(KEY);
  location.reload();
}
