// The audit log, newest first, a page at a time.
import { call, explain } from './api.js';
import { byId, count, el, say, utc } from './dom.js';
import { openPage } from './page.js';
import { showText, untrusted } from './text.js';

const PAGE_RECORDS = 50;
const BADGES = { succeeded: 'healthy', unknown: 'degraded', failed: 'lost', denied: 'lost' };

let version = 0;

function row({ time_ms: time, actor, address, action, outcome, details, result }) {
  const word = outcome.replace('AUDIT_OUTCOME_', '').toLowerCase();
  return el('tr', { 'data-action': action },
    el('td', {}, utc(Number(time))),
    el('td', { title: address }, untrusted(actor || '–')),
    el('th', { scope: 'row' }, action),
    el('td', {}, el('span', { class: `badge ${BADGES[word] ?? ''}` }, word)),
    el('td', { class: 'wraps' }, untrusted(word === 'succeeded' ? details : `${details} → ${result}`)));
}

// `tokens` has the token of each page that "Older" has reached.
async function show(filters, tokens) {
  const mine = ++version;
  try {
    const page = await call('admin/read_audit', { ...filters, limit: PAGE_RECORDS, page_token: tokens.at(-1) });
    if (mine === version) {
      const { records, next_page_token: next, unreachable_nodes: unreachable } = page;
      say(byId('summary'), `page ${tokens.length + 1}, ${count(records.length, 'record')}, as of ${utc(Date.now())}`);
      showText(byId('problem'), unreachable.length ? `New records of ${unreachable.join(', ')} may be missing.` : '');
      byId('record-rows').replaceChildren(...records.map(row));
      Object.assign(byId('older'), { disabled: !next, onclick: () => show(filters, [...tokens, next]) });
      Object.assign(byId('newer'), { disabled: !tokens.length, onclick: () => show(filters, tokens.slice(0, -1)) });
      window.scrollTo(0, 0);
    }
  } catch (failure) {
    showText(byId('problem'), explain(failure));
  }
}

await openPage();
byId('filters').onsubmit = (event) => {
  event.preventDefault();
  show(Object.fromEntries([...new FormData(event.target)].map(([name, value]) => [name, value.trim()])), []);
};
await show({}, []);
