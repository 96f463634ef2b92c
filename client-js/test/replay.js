// The clients of the scenarios `browsers` and `soak`. Commands and events are lines of JSON on stdin and stdout.
import http from 'node:http';
import https from 'node:https';
import { exit, stdin, stdout } from 'node:process';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { HttpsProxyAgent } from 'https-proxy-agent';
import WebSocket from 'ws';
import { Skein } from '../dist/index.js';
import { TokenSigner } from '../dist/server/index.js';

const clients = new Map();
const report = (event) => stdout.write(`${JSON.stringify(event)}\n`);

/** Every connection passes the WAN emulator, so a client must find its region by measuring. */
function throughProxy(url) {
  const agent = new HttpsProxyAgent(url, { keepAlive: true });
  return {
    // The `fetch` below can only measure.
    transport: 'websocket',
    websocket: class extends WebSocket {
      constructor(address) {
        super(address, { agent: new HttpsProxyAgent(url) });
      }
    },
    fetch: (address, { signal }) => new Promise((resolve, reject) => {
      signal.addEventListener('abort', reject);
      const { get } = address.startsWith('https') ? https : http;
      get(address, { agent, signal }, (body) => resolve({ ok: body.statusCode === 200, text: () => text(body) }))
        .on('error', reject);
    }),
  };
}

const commands = {
  open({ client, gateways, proxy, secret, claims }) {
    const token = secret && (() => new TokenSigner({ key: secret }).connectionToken(claims));
    const onStatus = ({ region = '' }) => report({ event: 'region', client, region });
    clients.set(client, new Skein({ gateways, token, onStatus, ...throughProxy(proxy) }));
  },

  subscribe({ client, source, channel }) {
    const subscription = clients.get(client).subscribe(channel, {
      after: { epoch: '', serial: 0 },
      onMessage: ({ data, time }) => report({
        event: 'message', source, channel, ...subscription.position, time: time.getTime(), json: JSON.stringify(data),
      }),
      onReset: () => report({ event: 'reset', source, channel }),
      onError: () => report({ event: 'ended', source, channel }),
    });
  },

  async publish({ client, id, channel, data, change }) {
    const skein = clients.get(client);
    const json = JSON.stringify(data);
    try {
      const receipt = await (change ? skein.change(channel, change, data) : skein.publish(channel, data));
      report({ event: 'receipt', id, json, ...receipt });
    } catch ({ message, outcomeUnknown }) {
      report({ event: 'failure', id, json, message, outcomeUnknown });
    }
  },
};

for await (const line of createInterface({ input: stdin })) {
  const { command, ...fields } = JSON.parse(line);
  commands[command](fields);
}
exit(0);
