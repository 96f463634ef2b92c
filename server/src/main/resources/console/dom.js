// Small words for making and changing what is on the page.

const SVG = 'http://www.w3.org/2000/svg';

function fill(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== null && value !== undefined && value !== false) {
      node.setAttribute(name, value === true ? '' : value);
    }
  }
  node.append(...children.filter((child) => child !== null && child !== undefined && child !== false));
  return node;
}

// An element of the page; attributes that are null or false are left out.
export function el(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

// An element of a drawing.
export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS(SVG, tag), attributes, children);
}

export function button(label, name, action) {
  const node = el('button', { class: 'button small', type: 'button', 'data-action': name }, label);
  node.onclick = action;
  return node;
}

export function byId(id) {
  return document.getElementById(id);
}

// Changes a text only if it is another one: selections survive.
export function say(node, text) {
  if (node.textContent !== text) {
    node.textContent = text;
  }
}

// Replaces only what differs, so that focus, selections and clicks survive a refresh.
export function update(parent, children) {
  children.forEach((child, index) => {
    const old = parent.childNodes[index];
    if (!old) {
      parent.append(child);
    } else if (child.cloneNode().isEqualNode(old.cloneNode())) {
      update(old, [...child.childNodes]);
    } else {
      old.replaceWith(child);
    }
  });
  [...parent.childNodes].slice(children.length).forEach((old) => old.remove());
}

export function count(number, one, many = `${one}s`) {
  return `${number.toLocaleString('en')} ${number === 1 ? one : many}`;
}

// 0.4 ms, 76 ms.
export function milliseconds(value) {
  return `${value < 10 ? Math.round(value * 10) / 10 : Math.round(value)} ms`;
}

export function rate(value) {
  const kilo = value >= 10_000;
  const shown = kilo ? value / 1_000 : value;
  return `${shown < 100 ? Math.round(shown * 10) / 10 : Math.round(shown)}${kilo ? 'k' : ''}`;
}

// 512 B, 1.5 MiB, 120 GiB.
export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  const shown = value / 1024 ** power;
  return `${shown < 10 ? Math.round(shown * 10) / 10 : Math.round(shown)} ${units[power]}`;
}

// 40 s, 12 min, 30 h, 89 days.
export function duration(millis) {
  const [unit, length] = [['days', 86_400_000], ['h', 3_600_000], ['min', 60_000]]
    .find(([, each]) => millis >= 2 * each) ?? ['s', 1_000];
  return `${Math.floor(millis / length)} ${unit}`;
}

export function clock(millis) {
  return new Date(millis).toLocaleTimeString('en-GB');
}

// 2026-01-31 10:00:00 UTC.
export function utc(millis) {
  return `${new Date(millis).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

// The time of a datetime-local field, read as UTC.
export function utcInput(field) {
  return Date.parse(`${field.value}Z`);
}

// The class that gives a region its colour: by its place in the cluster's order.
export function colourOf(regions, name) {
  const index = regions.findIndex((region) => region.name === name);
  return index < 0 ? 'region-none' : `region-${index % 8}`;
}
