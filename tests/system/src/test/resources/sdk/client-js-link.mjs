// A client's link to the gateways on loopback. All its connections share one queue in each direction, as at a modem.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import WebSocket from 'ws';
import { gateways } from './client-js-setup.mjs';

const PACKET_BYTES = 1_400;

class Direction {
  bytes = 0;
  #packets = [];
  #freeAtMs = 0;
  #timer;

  constructor(link) {
    this.link = link;
  }

  carry(from, to) {
    from.on('data', (data) => {
      for (let i = 0; i < data.length; i += PACKET_BYTES) {
        this.#add(to, data.subarray(i, i + PACKET_BYTES));
      }
    });
    from.on('error', () => undefined).on('close', () => this.#add(to));
  }

  #add(to, data) {
    this.bytes += data?.length ?? 0;
    this.#freeAtMs = Math.max(this.#freeAtMs, Date.now()) + (8 * (data?.length ?? 0)) / this.link.kbit;
    this.#packets.push({ to, data, dueMs: this.#freeAtMs });
    this.#deliver();
  }

  #deliver() {
    clearTimeout(this.#timer);
    while (this.#packets[0]?.dueMs <= Date.now()) {
      const { to, data } = this.#packets.shift();
      data ? to.write(data) : to.end();
    }
    this.#timer = this.#packets.length > 0 ? setTimeout(() => this.#deliver(), 5).unref() : undefined;
  }
}

/** Its `options` send all of a client's traffic over the link, to the first gateway. */
export async function openLink(t) {
  const observed = { sessions: [], frames: [], probes: 0, progressReports: 0 };
  const link = { kbit: Infinity, refusesWebSockets: false, stallsWebSockets: false, buffers: false, down: false, ...observed };
  const sockets = new Set();
  link.upstream = new Direction(link);
  link.downstream = new Direction(link);
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: new URL(gateways[0]).port, noDelay: true });
    [near, far].forEach((socket) => sockets.add(socket));
    near.once('data', (head) => {
      if (link.down || (link.refusesWebSockets && /upgrade: websocket/i.test(head))) {
        [near, far].forEach((socket) => socket.destroy());
      }
    });
    link.upstream.carry(near, far);
    link.downstream.carry(far, near);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  link.cut = () => sockets.forEach((socket) => socket.destroy());
  t.after(() => link.cut(server.close()));

  const routed = (url) => url.replace(/:\d+/, `:${server.address().port}`);
  link.options = {
    gateways: gateways[0],
    region: 'us',
    websocket: class extends WebSocket {
      constructor(url) {
        super(routed(url));
        link.sessions.push(this);
        this.on('message', (frame) => (link.progressReports += Number(String(frame) === '+')));
      }

      emit(event, ...values) {
        const isHeld = event === 'message' && link.stallsWebSockets && !String(values[0]).includes('"connect"');
        return !isHeld && super.emit(event, ...values);
      }

      send(frame) {
        link.frames.push(frame);
        super.send(frame);
      }
    },
    async fetch(url, init) {
      link.probes += Number(url.endsWith('/health'));
      const response = await fetch(routed(url), init);
      return link.buffers && response.body ? new Response(await response.arrayBuffer(), response) : response;
    },
  };
  return link;
}
