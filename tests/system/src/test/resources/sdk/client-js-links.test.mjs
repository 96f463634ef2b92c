// The installed package on slow and restricted links. The tests mostly wait for their links, so they run side by side.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, test } from 'node:test';
import { Centrifuge } from 'centrifuge';
import { openLink } from './client-js-link.mjs';
import { allow, api, connect, eventually, follow, gateways, signer } from './client-js-setup.mjs';

const COUNT = 50;
const noise = (length) => randomBytes((length * 3) / 4).toString('base64');
const backlog = Array.from({ length: COUNT }, () => noise(4_000));
for (const data of backlog) {
  await api.publish('backlog', data);
}
const after = { epoch: '', serial: 0 };
const dataOf = (messages) => messages.map(({ data }) => data);

async function throughThinLink(t, transport) {
  const link = await openLink(t);
  const client = connect(t, 'ann', { ...link.options, transport });
  await client.history('backlog', { limit: 1 });
  await eventually(() => link.probes >= 3);
  Object.assign(link, { kbit: 100, sessions: [] }).downstream.bytes = 0;
  link.assertEfficient = () => {
    assert.equal(link.sessions.filter((each) => each.readyState !== each.CLOSED).length, 0, 'new WebSockets');
    assert.ok(link.downstream.bytes <= 1.2 * COUNT * 4_000, `${link.downstream.bytes} bytes`);
  };
  return { link, client };
}

describe('links', { concurrency: true }, () => {
  for (const transport of ['websocket', 'http_stream', 'http_poll']) {
    test(`a backlog arrives once at 100 kbit/s by ${transport}`, async (t) => {
      const { link, client } = await throughThinLink(t, transport);
      const messages = await follow(client, 'backlog', { after });
      await client.publish(`meanwhile.${transport}`, 1);
      await eventually(() => messages.length === COUNT);

      assert.deepEqual(dataOf(messages), backlog);
      link.assertEfficient();
    });

    test(`a page arrives once at 100 kbit/s by ${transport}`, async (t) => {
      const { link, client } = await throughThinLink(t, transport);

      assert.deepEqual(dataOf((await client.history('backlog')).messages), backlog);
      link.assertEfficient();
    });

    test(`the largest message leaves once at 100 kbit/s by ${transport}`, async (t) => {
      const { link, client } = await throughThinLink(t, transport);
      const { duplicate } = await client.publish(`upload.${transport}`, noise(60_000));

      assert.equal(duplicate, false);
      assert.ok(transport !== 'websocket' || link.progressReports > 0);
      assert.ok(link.upstream.bytes < 2 * 60_000, `${link.upstream.bytes} bytes`);
    });
  }

  test('a backlog stops when the only subscription that wants it closes', async (t) => {
    await Promise.all(backlog.map((data) => api.publish('abandoned', data)));
    const { link, client } = await throughThinLink(t, 'websocket');
    const live = await follow(client, 'abandoned');
    const replay = client.subscribe('abandoned', { after, onMessage: () => undefined });
    await replay.started;
    replay.close();
    await api.publish('abandoned', 'new');
    await eventually(() => live.length > 0);

    assert.ok(link.downstream.bytes < COUNT * 4_000, `${link.downstream.bytes} bytes`);
  });

  test('a message in parts may contain their marks', async (t) => {
    const link = await openLink(t);
    const client = connect(t, 'ann', link.options);
    const messages = await follow(client, 'marks');
    const sent = ['+', '=', '🎈'].map((text) => text.repeat(5_000));
    sent.forEach((data) => client.publish('marks', data));
    await eventually(() => messages.length === sent.length);

    // A late response may open a standby, but a misread mark would end the first connection.
    assert.deepEqual([dataOf(messages), link.sessions[0].readyState], [sent, link.sessions[0].OPEN]);
  });

  test('the plain SDK gets responses during a backlog at 100 kbit/s', async (t) => {
    const link = Object.assign(await openLink(t), { kbit: 100 });
    const token = await signer.connectionToken({ user: 'ann', allow });
    const url = `${gateways[0].replace('http', 'ws')}/connection/websocket`;
    const sdk = new Centrifuge(url, { token, websocket: link.options.websocket, timeout: 10_000 });
    t.after(() => sdk.disconnect());
    const messages = [];
    const subscription = sdk.newSubscription('backlog', { since: { offset: 0 } });
    subscription.on('publication', (each) => messages.push(each)).subscribe();
    sdk.connect();
    await eventually(() => messages.length > 1);
    await sdk.publish('meanwhile.plain', 1);
    assert.ok(messages.length < COUNT, 'the response has overtaken the backlog');
    await eventually(() => messages.length === COUNT);

    assert.deepEqual([dataOf(messages), link.sessions.length], [backlog, 1]);
  });

  test('a standby at the same node does not replace a connection that is only delayed', async (t) => {
    const link = await openLink(t);
    const client = connect(t, 'ann', { ...link.options, transport: 'websocket', heartbeatMs: 100 });
    await client.publish('delayed', 0);
    const first = link.sessions.at(-1);
    for (let spike = 1; spike <= 10; spike++) {
      const [known, sent] = [link.sessions.length, link.frames.length];
      // Quick pings let the client forget the last delay.
      await eventually(() => link.frames.length > sent + 6);
      first.pause();
      const receipt = client.publish('delayed', spike);
      await eventually(() => link.sessions[known]?._socket?.bytesRead > 200);
      first.resume();

      assert.equal((await receipt).duplicate, false);
      await eventually(() => link.sessions.slice(known).every((each) => each.readyState === each.CLOSED));
    }
    assert.equal(first.readyState, first.OPEN);
  });

  test('a connection that stays silent is replaced, also at the same node', async (t) => {
    const link = await openLink(t);
    const client = connect(t, 'ann', link.options);
    await client.publish('silent', 1);
    link.sessions[0].pause();

    assert.equal((await client.publish('silent', 2)).serial, 2);
  });

  test('a WebSocket that stalls after its greeting gives way to HTTP', async (t) => {
    const link = Object.assign(await openLink(t), { stallsWebSockets: true });
    const client = connect(t, 'ann', { ...link.options, publishTimeoutMs: 60_000 });

    assert.equal((await client.publish('stalled', 1)).serial, 1);
    assert.deepEqual(dataOf((await client.history('stalled')).messages), [1]);
  });

  for (const [name, buffers] of [['WebSockets', false], ['WebSockets and streams', true]]) {
    test(`without ${name}, messages arrive once and in order across lost connections`, async (t) => {
      const link = Object.assign(await openLink(t), { refusesWebSockets: true, buffers });
      const client = connect(t, 'ann', link.options);
      const channel = `streamed.${buffers}`;
      const messages = await follow(client, channel);
      // Escaped in JSON, this would exceed the gateway's limit for a request.
      const sent = ['"'.repeat(30_000), ...Array.from({ length: 200 }, (_, i) => `🎈${i}`)];
      await Promise.all(sent.map((data) => client.publish(channel, data).then(({ serial }) => {
        return serial % 70 === 0 && link.cut();
      })));
      await eventually(() => messages.length >= sent.length);

      assert.deepEqual(dataOf(messages), sent);
    });

    test(`without ${name}, a refused token still closes the client`, async (t) => {
      const link = Object.assign(await openLink(t), { refusesWebSockets: true, buffers });

      await assert.rejects(connect(t, 'ann', { ...link.options, token: 'wrong' }).publish('hall', 1), { code: 3_500 });
    });
  }
});

// Its burst would delay the responses of the tests above.
test('a full outbox of many channels leaves once, on one connection', async (t) => {
  const link = await openLink(t);
  const client = connect(t, 'ann', { ...link.options, transport: 'websocket' });
  const channels = Array.from({ length: 160 }, (_, i) => `outbox.${i % 8}`);
  const receipts = await Promise.all(channels.map((channel) => client.publish(channel, noise(4_000))));

  assert.deepEqual(receipts.map(({ serial }) => serial), channels.map((_, i) => Math.floor(i / 8) + 1));
  assert.equal(link.sessions[0].readyState, link.sessions[0].OPEN);
  assert.equal(link.frames.join().split('skein.publish').length - 1, channels.length);
});
