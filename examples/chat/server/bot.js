// Answers messages that mention @bot. A webhook delivers them, also those from while the backend was down.
import { setTimeout } from 'node:timers/promises';
import { ErrorCode, SkeinApi, verifyWebhook } from '@skein/client/server';
import { BOT } from './accounts.js';
import { HttpError } from './http.js';
import { apiKey, gateways, webhookSecret } from './settings.js';

const api = new SkeinApi({ gateways, apiKey, timeoutMs: 60_000 });

export async function receive({ headers, body }) {
  for (const { type, id, channel, change, author, text, thread, imported } of verified(headers, body).messages) {
    const question = type === 'message' && !change && !imported && author?.user !== BOT && JSON.parse(text)?.text;
    if (typeof question === 'string' && /(^|\s)@bot\b/.test(question)) {
      // All ids derive from the delivery's, so a repeated delivery adds nothing.
      const { serial } = await api.publish(channel, { text: '', streaming: true }, { user: BOT, id, thread })
        .catch((error) => (error.code === ErrorCode.targetNotFound ? {} : Promise.reject(error)));
      if (!serial) continue;
      stream(channel, serial, id, question).catch((error) => console.error('an answer ended early:', error.message));
    }
  }
}

/** Sends each part once. The final edit lets later readers get the answer in one piece. */
async function stream(channel, target, id, question) {
  let whole = '';
  for await (const text of answer(question)) {
    await api.change(channel, { kind: 'append', target }, { data: { text }, user: BOT, id: `${id}.${whole.length}` });
    whole += text;
  }
  await api.change(channel, { kind: 'edit', target }, { data: { text: whole }, user: BOT, id: `${id}.end` });
}

/** Call a language model here. */
async function* answer(question) {
  const count = Number(/count to (\d{1,3})\b/.exec(question)?.[1] ?? 0);
  const text = count > 0
    ? Array.from({ length: count }, (_, i) => i + 1).join(' ')
    : 'Each word of this answer is an append to one message. Reload the page now: you get the text so far, and then '
      + 'the rest. Ask me to "count to 200" and take a region down meanwhile. No number will be missing or doubled.';
  for (const word of text.split(/(?= )/)) {
    await setTimeout(50);
    yield word;
  }
}

function verified(headers, body) {
  try {
    return verifyWebhook(webhookSecret, headers, body);
  } catch (error) {
    throw new HttpError(401, error.message);
  }
}
