// The forms that create and change a namespace.
import { call, explain } from './api.js';
import { confirmAction } from './confirm.js';
import { el } from './dom.js';
import { showText } from './text.js';

const DAY_MS = 86_400_000;
const MEBIBYTE = 1 << 20;

// `read` takes it from a namespace's settings. `create` and `alter` are its paths in those requests. A number has a
// `unit`, and is empty if there is no limit. A `permanent` option cannot be switched off.
const FIELDS = [
  { id: 'age', label: 'Keep messages for, days', unit: DAY_MS, read: (it) => it.retention.ageMs,
    create: 'retention.age_ms', alter: 'retention_change.age_ms', removes: true },
  { id: 'count', label: 'Keep messages per channel', unit: 1, read: (it) => it.retention.messages,
    create: 'retention.messages_per_channel', alter: 'retention_change.messages_per_channel', removes: true },
  { id: 'stored', label: 'Quota: stored MiB', unit: MEBIBYTE, read: (it) => it.quota.storedBytes,
    create: 'quota.stored_bytes', needs: 'operate' },
  { id: 'writes', label: 'Quota: writes a second, per node', unit: 1, read: (it) => it.quota.writesPerSecond,
    create: 'quota.writes_per_second', needs: 'operate' },
  { id: 'connections', label: 'Quota: connections, per node', unit: 1, read: (it) => it.quota.connections,
    create: 'quota.connections', needs: 'operate' },
  { id: 'presence', label: 'Presence', read: (it) => it.presence,
    create: 'presence.enabled', alter: 'presence_change.enabled' },
  { id: 'changes', label: 'Edits and reactions', read: (it) => it.changes,
    create: 'changes', alter: 'enable_changes', permanent: true },
];
const PARTICIPANTS = { id: 'participants', label: 'Rooms with participants', create: 'rooms.participants' };

function control({ id, label, unit, needs, permanent }, value) {
  if (unit) {
    const step = unit === 1 ? 1 : 'any';
    return el('label', { 'data-needs': needs }, label,
      el('input', { name: id, type: 'number', min: 0, step, placeholder: 'unlimited', value: value / unit || null }));
  }
  return el('label', { class: 'check' },
    el('input', { name: id, type: 'checkbox', checked: value, disabled: permanent && value }), label);
}

function isEdited(input) {
  return input.type === 'checkbox' ? input.checked !== input.defaultChecked : input.value !== input.defaultValue;
}

// Only edited fields are sent, so that a form does not undo what somebody else has changed meanwhile.
function request(form, fields, pathOf) {
  const result = {};
  for (const field of fields) {
    const input = form.elements[field.id];
    const names = pathOf(field).split('.');
    const parent = names.slice(0, -1).reduce((object, name) => (object[name] ??= {}), result);
    parent[names.at(-1)] = field.unit ? Math.ceil(Number(input.value) * field.unit) : input.checked;
  }
  return result;
}

function fill(form, controls, verb) {
  const outcome = el('span', { class: 'problem', role: 'alert' });
  form.replaceChildren(...controls,
    el('p', { class: 'wide submit' }, el('button', { class: 'button primary small' }, verb), outcome));
  return outcome;
}

export function showCreateForm(form, created) {
  const fields = [...FIELDS, PARTICIPANTS];
  const name = el('input', { name: 'namespace', required: true, autocomplete: 'off', autocapitalize: 'off' });
  const shards = el('input', { name: 'shards', type: 'number', min: 1, max: 1_024, value: 1, required: true });
  const outcome = fill(form, [el('label', {}, 'Name', name), el('label', {}, 'Shards (cannot change later)', shards),
    ...fields.map((field) => control(field))], 'Create');
  form.onsubmit = async (event) => {
    event.preventDefault();
    const options = request(form, fields.filter(({ id }) => isEdited(form.elements[id])), (field) => field.create);
    const spec = { name: name.value.trim(), shards: Number(shards.value), ...options };
    try {
      await call('admin/create_namespace', { spec });
      form.reset();
      showText(outcome, '');
      created(spec.name);
    } catch (failure) {
      showText(outcome, explain(failure));
    }
  };
}

export function showChangeForm(form, settings, changed) {
  const outcome = fill(form, FIELDS.map((field) => control(field, field.read(settings))), 'Change');
  form.onsubmit = (event) => {
    event.preventDefault();
    const edited = FIELDS.filter(({ id }) => isEdited(form.elements[id]));
    showText(outcome, edited.length ? '' : 'Nothing was edited.');
    if (edited.length) {
      const lines = edited.map(({ id, label, unit }) => {
        const { value, checked } = form.elements[id];
        return `${label}: ${unit ? Number(value) || 'unlimited' : (checked ? 'on' : 'off')}.`;
      });
      const warnings = [
        edited.some((field) => field.removes) && 'Messages beyond a limit are removed for good.',
        edited.some((field) => field.permanent) && 'Edits and reactions cannot be switched off again.',
      ].filter(Boolean);
      const change = request(form, edited, (field) => field.alter ?? field.create);
      confirmAction('Change', `Change ${settings.name}?`, [...lines, ...warnings].join(' '), async () => {
        await call('admin/alter_namespace', { name: settings.name, ...change });
        changed();
      });
    }
  };
}
