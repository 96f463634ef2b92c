import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Transports } from '../dist/transports.js';

const order = (routes) => routes.map(({ transport }) => transport).join();
const gateways = [{ url: 'http://gateway' }];
const WEBSOCKET = { transport: 'websocket' };

test('a transport comes last from its second stall, for ten minutes', ({ mock }) => {
  mock.timers.enable({ apis: ['Date'] });
  const transports = new Transports({});
  transports.worked(WEBSOCKET);
  assert.equal(order(transports.routes(gateways, 'websocket')), 'websocket,http_stream,http_poll');

  transports.stalled(WEBSOCKET);
  assert.equal(order(transports.routes(gateways)), 'websocket,http_stream,http_poll');
  assert.equal(order(transports.routes(gateways, 'websocket')), 'http_stream,http_poll,websocket');

  transports.stalled(WEBSOCKET);
  assert.equal(order(transports.upgrade({ transport: 'http_poll' })), 'http_stream');
  mock.timers.tick(600_000);
  assert.equal(order(transports.upgrade({ transport: 'http_poll' })), 'websocket,http_stream');
});

test('every request carries the cookies, as a WebSocket does', async () => {
  const { fetch } = new Transports({ fetch: async (url, init) => init });

  assert.deepEqual(await fetch('http://gateway', { method: 'POST' }), { method: 'POST', credentials: 'include' });
});
