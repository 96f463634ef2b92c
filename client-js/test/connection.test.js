import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import websocket, { WebSocketServer } from 'ws';
import { Skein } from '../dist/index.js';

/** A client of a scripted gateway. `respond` returns the reply to a command, or nothing. */
async function open(t, respond) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  server.on('connection', (socket) => socket.on('message', (lines) => String(lines).split('\n').forEach((line) => {
    const command = JSON.parse(line);
    const reply = respond(command, socket);
    return reply && socket.send(JSON.stringify({ id: command.id, ...reply }));
  })));
  const gateways = `http://127.0.0.1:${server.address().port}`;
  const client = new Skein({ gateways, websocket, transport: 'websocket' });
  t.after(() => server.close(client.close()));
  return client;
}

const accept = ({ connect }) => (connect ? { connect: { client: 'c' } } : { rpc: { data: { offset: 1, time: 1 } } });

test('unanswered read markers do not hold up a message', { timeout: 8_000 }, async (t) => {
  const client = await open(t, (command) => (command.rpc?.data.change ? undefined : accept(command)));
  await client.publish('talk', 'first');
  for (let i = 0; i < 400; i++) {
    client.change(`room-${i}`, { kind: 'read', target: 1 }).catch(() => undefined);
  }

  assert.equal((await client.publish('talk', 'second')).serial, 1);
});

test('a connect command that a proxy has held back does not close the client', async (t) => {
  let commands = 0;
  const client = await open(t, (command, socket) => (commands++ ? accept(command) : socket.close(3_502, 'stale')));

  assert.equal((await client.publish('talk', 'hello')).serial, 1);
});
