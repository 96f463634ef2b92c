// The backend's settings, from the environment. The script `run` sets them.

function required(name) {
  if (!process.env[name]) {
    console.error(`${name}: not set (expected: a value; examples/chat/run shows how to start the chat)`);
    process.exit(2);
  }
  return process.env[name];
}

export const port = Number(process.env.PORT ?? 8080);
/** One base URL for each region. */
export const gateways = required('SKEIN_GATEWAYS').split(',');
export const apiKey = required('SKEIN_API_KEY');
export const tokenSecret = required('SKEIN_TOKEN_SECRET');
export const webhookSecret = required('SKEIN_WEBHOOK_SECRET');
export const sessionSecret = required('SESSION_SECRET');
