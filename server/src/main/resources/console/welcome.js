// The first steps, which `skein dev` shows in place of the map.

import { authorization } from './credential.js';
import { byId, el } from './dom.js';

const DEFAULT_ENDPOINT = '127.0.0.1:7201';

export function isDevelopmentNode({ cluster, node, regions }) {
  return cluster === 'dev' && node === 'dev' && regions.flatMap((region) => region.nodes).length === 1;
}

function step(title, lines, ...note) {
  return el('article', {},
    el('h3', {}, title), el('pre', { class: 'snippet' }, lines.filter(Boolean).join('\n')),
    el('p', { class: 'quiet' }, ...note));
}

export function showWelcome({ regions }) {
  if (byId('welcome').hasChildNodes()) {
    return;
  }
  const host = location.hostname === 'localhost' ? '127.0.0.1' : location.hostname;
  const endpoint = regions[0].nodes[0].endpoint.replace('127.0.0.1', host);
  const secured = Object.keys(authorization()).length > 0;
  byId('welcome').append(
    step('Publish from a terminal', [
      endpoint !== DEFAULT_ENDPOINT && `export SKEIN_ENDPOINTS=${endpoint}`,
      secured && 'export SKEIN_API_KEY=<the token secret>',
      'skein publish room \'{"text": "hello"}\'',
      'skein subscribe room --last 10',
    ], 'Watch it arrive in the channel ', el('a', { href: '/console/channels#channel=default:room' }, 'room'), '.'),
    step('Listen in a page served from localhost', [
      `const url = '${location.origin}/events?channel=room${secured ? '\'\n  + \'&token=\' + token' : '\''};`,
      'new EventSource(url).onmessage = (e) => console.log(e.data);',
    ], 'Or open the ', el('a', { href: '/console/chat' }, 'chat'), ' in two tabs.',
    secured && ' It shows how to create a token.'),
    step('Connect from JavaScript', [
      'import { Skein } from \'@skein/client\';',
      'const client = new Skein({',
      `  gateways: '${location.origin}'${secured ? ', token' : ''} });`,
      'const onMessage = console.log;',
      'await client.subscribe(\'room\', { onMessage }).started;',
      'await client.publish(\'room\', { text: \'hello\' });',
    ], 'It reconnects, resumes and publishes exactly once.'),
    step('Connect from Java', [
      'SkeinClient client = SkeinClient.builder()',
      secured && '    .credential(Credential.apiKey(secret))',
      `    .endpoints("${endpoint}").build();`,
      'client.publish("room", OutgoingMessage.of("{\\"n\\": 1}")).join();',
    ], 'The dependency is dev.skein:skein-client.'));
}
