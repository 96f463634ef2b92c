// The page that lists, creates and revokes API keys.
import { call, explain } from './api.js';
import { confirmAction } from './confirm.js';
import { button, byId, count, el, say, utc } from './dom.js';
import { openPage } from './page.js';
import { showText, untrusted } from './text.js';

const DAY_MS = 86_400_000;
const ROWS_MAX = 100;
const OF_TENANTS = ['publish', 'subscribe', 'history', 'presence', 'delete', 'import', 'admin', 'audit'];
const OF_CLUSTER = ['delete_namespace', 'backup', 'restore', 'recover'];

let keys = [];

const word = (permission) => permission.replace('PERMISSION_', '').toLowerCase();
const rules = ({ capabilities }) =>
  capabilities.map(({ channels, permissions }) => `${permissions.map(word).join(', ')} = ${channels}`).join('; ');

function revoke({ id, label }) {
  const effect = `${label || id} stops working at once, and its sessions end.`;
  confirmAction('Revoke', 'Revoke this key?', effect, async () => {
    await call('admin/revoke_key', { id });
    await read();
    byId('confirm').addEventListener('close', () => byId('key-table').focus(), { once: true });
  });
}

function row(key) {
  const expires = Number(key.expires_ms);
  return el('tr', { 'data-key': key.id },
    el('th', { scope: 'row', class: 'wraps' }, untrusted(key.label)),
    el('td', { 'data-label': 'id' }, key.id),
    el('td', { class: 'wraps', 'data-label': 'may' }, untrusted(rules(key))),
    el('td', { 'data-label': 'created' }, utc(Number(key.created_ms))),
    el('td', { 'data-label': 'expires' }, expires ? utc(expires) : 'never'),
    el('td', {}, button('Revoke', 'revoke', () => revoke(key))));
}

function show() {
  const filter = byId('filter').value.trim().toLowerCase();
  const matching = keys.filter((key) => `${key.label} ${key.id} ${rules(key)}`.toLowerCase().includes(filter));
  const cut = matching.length > ROWS_MAX ? `; the newest ${ROWS_MAX} are listed` : '';
  say(byId('summary'), count(matching.length, 'key') + cut);
  byId('key-rows').replaceChildren(...matching.slice(0, ROWS_MAX).map(row));
}

async function read() {
  try {
    keys = (await call('admin/list_keys')).keys.toSorted((one, other) => other.created_ms - one.created_ms);
    showText(byId('problem'), '');
    show();
  } catch (failure) {
    showText(byId('problem'), explain(failure));
  }
}

async function create(event) {
  event.preventDefault();
  const permissions = [...byId('permissions').querySelectorAll(':checked')].map(({ value }) => value);
  const days = Number(byId('days').value);
  byId('create-key').disabled = true;
  byId('secret').hidden = true;
  try {
    const { key, secret } = await call('admin/create_key', {
      key: {
        label: byId('label').value,
        capabilities: [{ channels: byId('channels').value.trim(), permissions }],
        expires_ms: days && Date.now() + days * DAY_MS,
      },
    });
    event.target.reset();
    showText(byId('create-problem'), '');
    say(byId('secret-text'), `${key.id}.${secret}`);
    byId('secret').hidden = false;
    byId('secret').focus();
  } catch (failure) {
    showText(byId('create-problem'), explain(failure));
  }
  byId('create-key').disabled = false;
  await read();
}

const { tenant } = await openPage();
byId('channels').defaultValue = tenant && `${tenant}:*`;
byId('permissions').append(...[...OF_TENANTS, ...(tenant ? [] : OF_CLUSTER)].map((name) => el('label',
  { class: 'check' }, el('input', { type: 'checkbox', name, value: `PERMISSION_${name.toUpperCase()}` }), name)));
byId('filter').oninput = show;
byId('create-form').onsubmit = create;
await read();
