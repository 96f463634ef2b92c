// Keeps rooms open for OpenRooms. It runs in a built client-js, and answers each line of input with one of output.
import { createInterface } from 'node:readline';
import WebSocket from 'ws';
import { Skein } from './dist/index.js';

const sockets = new Set();
const rooms = new Map();
let client;
let token;

class Tracked extends WebSocket {
  constructor(...parameters) {
    super(...parameters);
    sockets.add(this.on('close', () => sockets.delete(this)));
  }
}

/** A room that fails to open is tried again. One that fails later shows its error. */
function open(channel) {
  const state = { lines: () => ['opening'], abort: new AbortController() };
  const onError = (error) => (state.lines = () => [String(error)]);
  client.openRoom(channel, { user: 'viewer', limit: 300, signal: state.abort.signal, onError }).then(
    (room) => (state.lines = () => room.messages.map(describe)),
    () => rooms.get(channel) === state && rooms.delete(channel));
  rooms.set(channel, state);
  return state;
}

function describe({ serial, version, data, appends, reactions, author, editor }) {
  const text = [data, ...appends].map((part) => JSON.stringify(part)).join('');
  const count = reactions.reduce((sum, total) => sum + total.count, 0);
  return `${serial}@${version} ${text} ${count} ${author?.user ?? ''} ${editor ?? '-'}`;
}

function run({ show, close }) {
  if (show) {
    return (rooms.get(show) ?? open(show)).lines();
  }
  if (close) {
    rooms.forEach((state, channel) => channel.startsWith(close) && rooms.delete(channel) && state.abort.abort());
  } else {
    sockets.forEach((socket) => socket.terminate());
  }
  return [];
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  token = request.token;
  client ??= new Skein({ gateways: request.gateways, websocket: Tracked, token: () => token });
  console.log(JSON.stringify(run(request.command)));
}
process.exit();
