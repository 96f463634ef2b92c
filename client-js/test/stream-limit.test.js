import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Need, StreamLimit } from '../dist/stream-limit.js';

/** The needs of the tabs that pause while another tab's stream is silent for 12 s. */
function pausedBySilence(context, needs, nextHopProtocol) {
  const channels = new Set();
  context.mock.timers.enable({ apis: ['setTimeout'] });
  globalThis.PerformanceObserver = class {
    constructor(report) {
      this.observe = () => report({ getEntriesByName: () => [{ nextHopProtocol }] });
      this.disconnect = () => undefined;
    }
  };
  globalThis.document = {};
  // It delivers at once, so that the test's clock alone decides.
  globalThis.BroadcastChannel = class {
    addEventListener(name, listener) {
      this.listener = listener;
      channels.add(this);
    }

    postMessage(data) {
      channels.forEach((other) => other !== this && other.listener({ data }));
    }

    close() {
      channels.delete(this);
    }
  };
  const connection = { route: { url: 'https://chat.example' }, heartbeat: { silent: true, suspect: true } };
  const paused = [];
  const tabs = [Need.sending, ...needs].map((need, i) => new StreamLimit(connection, {
    need: () => need,
    pause: () => {
      paused.push(need);
      tabs[i].stop();
    },
  }));
  tabs[0].suspect();
  [3_000, 3_000, 3_000, 3_000].forEach((ms) => context.mock.timers.tick(ms));
  return paused;
}

test('a silent stream pauses the other tabs by their need, but no upload', (context) => {
  const paused = pausedBySilence(context, [Need.uploading, Need.sending, Need.hidden], 'http/1.1');
  assert.deepEqual(paused, [Need.hidden, Need.sending]);
});

test('over HTTP/2, it pauses nobody', (context) => {
  assert.deepEqual(pausedBySilence(context, [Need.hidden], 'h2'), []);
});
