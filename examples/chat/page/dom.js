export const byId = (id) => document.getElementById(id);

/** Children that are strings become text nodes, so what users write is never markup. */
export function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children.filter(Boolean));
  return node;
}

/** Moves only what is out of place, and keeps the focus on an element that it moves. */
export function setChildren(parent, wanted, remove = (child) => child.remove()) {
  const kept = new Set(wanted);
  [...parent.children].filter((child) => !kept.has(child)).forEach((child) => remove(child));
  const focused = document.activeElement;
  wanted.forEach((child, i) => parent.children[i] === child || parent.insertBefore(child, parent.children[i] ?? null));
  if (focused !== document.activeElement) focused.focus({ preventScroll: true });
}

/** Resolves to whether the user has confirmed. */
export function confirmed(question) {
  const dialog = byId('confirmation');
  byId('doubt').textContent = question;
  dialog.returnValue = '';
  dialog.showModal();
  return new Promise((resolve) => (dialog.onclose = () => resolve(dialog.returnValue === 'yes')));
}

/** Runs an action after a delay, once for all calls in between. */
export function coalesced(delayMs, action) {
  let timer;
  return () => {
    timer ??= setTimeout(() => {
      timer = undefined;
      action();
    }, delayMs);
  };
}
