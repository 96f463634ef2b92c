import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import websocket, { WebSocketServer } from 'ws';
import { Skein } from '../dist/index.js';

const INSUFFICIENT_STATE = 2_500;

/**
 * A scripted gateway whose channel has a message, and then a reaction that only a summary reports. A forced recovery
 * keeps the serials up to `kept`, ends the subscription, and is followed by two new messages.
 */
async function recoveringGateway(t, kept) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  t.after(() => server.close());
  const replies = ({ id, connect, subscribe }) => {
    if (!subscribe) {
      return [connect ? { id, connect: { client: 'c' } } : { id, rpc: { data: { regions: [] } } }];
    }
    const { channel, recover, offset } = subscribe;
    const started = (result) => ({ id, subscribe: { recoverable: true, positioned: true, ...result } });
    if (!recover) {
      return [
        started({ epoch: 'old', offset: 1 }),
        { push: { channel, pub: { skein_summary: { offset: 2 } } } },
        { push: { channel, unsubscribe: { code: INSUFFICIENT_STATE, reason: 'insufficient state' } } },
      ];
    }
    return [
      started({ epoch: 'new', offset: Math.min(offset, kept), recovered: offset <= kept }),
      { push: { channel, pub: { offset: kept + 1, data: 'new' } } },
      { push: { channel, pub: { offset: kept + 2, data: 'last' } } },
    ];
  };
  server.on('connection', (socket) => socket.on('message', (lines) => String(lines).split('\n')
    .flatMap((line) => replies(JSON.parse(line)))
    .forEach((reply) => socket.send(JSON.stringify(reply)))));
  return `http://127.0.0.1:${server.address().port}`;
}

for (const [what, kept, expected] of [
  ['lost', 1, ['reset', 'new', 'last']],
  ['kept', 2, ['new', 'last']],
]) {
  test(`no message is skipped after a recovery has ${what} a summarised serial`, async (t) => {
    const client = new Skein({ gateways: await recoveringGateway(t, kept), websocket });
    t.after(() => client.close());
    const events = [];
    const done = Promise.withResolvers();

    client.subscribe('chat:a', {
      summaries: {},
      onReset: () => events.push('reset'),
      onMessage: ({ data }) => events.push(data) && data === 'last' && done.resolve(),
      onError: done.reject,
    });
    await done.promise;

    assert.deepEqual(events, expected);
  });
}
