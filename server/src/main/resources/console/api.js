// Requests to the node that serves the page.

import { askForKey, authorization } from './credential.js';

// Longer than the node's own timeouts.
const TIMEOUT_MS = 25_000;

// The node sends a heartbeat every second.
const SILENCE_MS = 5_000;

// The node has answered, and the message says why it refused.
export class Refusal extends Error {
  constructor(status, text) {
    super(text);
    this.temporary = status === 429 || status >= 500;
  }
}

// What to tell the operator about a failed request.
export function explain(failure) {
  return failure instanceof Refusal ? failure.message : 'This node does not respond.';
}

// Asks for a key until the node accepts one. A request that was refused for its key has had no effect.
async function post(name, request, newSignal) {
  for (;;) {
    const response = await fetch(`/console/api/${name}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...authorization() },
      body: JSON.stringify(request),
      signal: newSignal(),
      // Under the page's policy, no-referrer, a browser may send "Origin: null".
      referrerPolicy: 'same-origin',
    });
    if (response.ok) {
      return response;
    }
    const text = await response.text();
    // The admin API refuses in JSON.
    if (text.startsWith('{')) {
      const { reason, message } = JSON.parse(text);
      throw new Refusal(response.status, `${reason}: ${message}`);
    }
    if (response.status !== 401) {
      throw new Refusal(response.status, text);
    }
    await askForKey(text);
  }
}

export async function call(name, request = {}) {
  return (await post(name, request, () => AbortSignal.timeout(TIMEOUT_MS))).json();
}

function randomId() {
  const random = [...crypto.getRandomValues(new Uint8Array(12))];
  return `console-${random.map((byte) => byte.toString(16).padStart(2, '0')).join('')}`;
}

// Sends writes of one kind. After a failure the same request keeps its id, so that a retry cannot store it twice.
export class Sender {
  constructor(name) {
    this.name = name;
  }

  async send(request) {
    const content = JSON.stringify(request);
    this.attempt = this.attempt?.content === content ? this.attempt : { content, id: randomId() };
    const result = await call(this.name, { ...request, id: this.attempt.id });
    this.attempt = null;
    return result;
  }
}

// Passes each event to the listener, until the stream ends or `stop` aborts it. Throws if the node is silent.
export async function stream(name, request, stop, listener) {
  let connection;
  let watchdog;
  const abort = () => connection.abort();
  const rearm = () => {
    clearTimeout(watchdog);
    watchdog = setTimeout(abort, SILENCE_MS);
  };
  stop.addEventListener('abort', abort);
  try {
    const response = await post(name, request, () => {
      stop.throwIfAborted();
      connection = new AbortController();
      rearm();
      return connection.signal;
    });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (let part = await reader.read(); !part.done && !stop.aborted; part = await reader.read()) {
      rearm();
      const events = (text + part.value).split('\n\n');
      text = events.pop();
      events.forEach((event) => listener(JSON.parse(event.slice('data: '.length))));
    }
  } finally {
    clearTimeout(watchdog);
    stop.removeEventListener('abort', abort);
  }
}

export function sleep(millis) {
  return new Promise((done) => setTimeout(done, millis));
}
