// The dialog that confirms a destructive action.

import { explain } from './api.js';
import { byId, el, say } from './dom.js';
import { showText } from './text.js';

document.body.append(el('dialog', { id: 'confirm', 'aria-labelledby': 'confirm-title' },
  el('h2', { id: 'confirm-title' }),
  el('p', { id: 'confirm-text', class: 'quiet' }),
  el('p', { id: 'confirm-refused', class: 'refused', role: 'alert' }),
  el('button', { id: 'confirm-cancel', class: 'button', type: 'button' }, 'Cancel'), ' ',
  el('button', { id: 'confirm-ok', class: 'button danger', type: 'button' })));

// Runs `action` if the operator confirms it. The dialog stays open while that fails.
export function confirmAction(verb, title, text, action) {
  const dialog = byId('confirm');
  const ok = byId('confirm-ok');
  say(ok, verb);
  say(byId('confirm-title'), title);
  showText(byId('confirm-text'), text);
  showText(byId('confirm-refused'), '');
  byId('confirm-cancel').onclick = () => dialog.close();
  ok.onclick = async () => {
    ok.disabled = true;
    try {
      await action();
      dialog.close();
    } catch (failure) {
      showText(byId('confirm-refused'), explain(failure));
    }
    ok.disabled = false;
  };
  dialog.showModal();
}
