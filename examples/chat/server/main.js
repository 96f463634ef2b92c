// The chat's backend: the page, sign-in and tokens, the publish hook and the bot.
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { known, login, profile, token } from './accounts.js';
import { receive } from './bot.js';
import { serve } from './http.js';
import { review } from './moderation.js';
import { gateways, port } from './settings.js';

const path = (name) => fileURLToPath(new URL(`../page/${name}`, import.meta.url));
const text = (content, type) => new Blob([content], { type: `text/${type};charset=utf-8` });

const bundle = await build({ entryPoints: [path('main.js')], bundle: true, format: 'esm', write: false });
// A source with a path prefix would match only that one path.
const origins = gateways.map((url) => new URL(url).origin).map((url) => `${url} ${url.replace(/^http/, 'ws')}`);

const routes = {
  'GET /': async () => text(await readFile(path('index.html')), 'html'),
  'GET /style.css': async () => text(await readFile(path('style.css')), 'css'),
  'GET /main.js': () => text(bundle.outputFiles[0].contents, 'javascript'),
  'POST /login': login,
  'POST /profile': profile,
  'POST /token': token,
  'POST /known': known,
  'POST /hooks/publish': (request) => review(request.json()),
  'POST /hooks/messages': receive,
};

serve(routes, {
  'content-security-policy': `default-src 'self'; connect-src 'self' ${origins.join(' ')}; frame-ancestors 'none'`,
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
})
  .on('error', (error) => {
    console.error(`cannot run the chat: ${error.message}`);
    process.exit(1);
  })
  .listen(port, '127.0.0.1', () => console.log(`The chat is at http://127.0.0.1:${port}/`));
