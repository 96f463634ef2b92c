// A small router. Use your own web framework in its place.
import { createServer } from 'node:http';

const BODY_BYTES_MAX = 2 << 20;

export class HttpError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Each route, such as `POST /login`, returns a Blob or a JSON value. */
export function serve(routes, headers) {
  return createServer(async (request, response) => {
    let status = 200;
    let result;
    try {
      const route = routes[`${request.method} ${request.url.split('?')[0]}`];
      if (!route) throw new HttpError(404, 'not found');
      const body = await read(request);
      result = await route({ headers: request.headers, body, json: () => parse(body) });
    } catch (error) {
      status = error instanceof HttpError ? error.status : 500;
      result = { error: status === 500 ? 'internal error' : error.message };
      if (status === 500) console.error(error);
    }
    const type = 'application/json';
    const blob = result instanceof Blob ? result : new Blob([JSON.stringify(result ?? {})], { type });
    response.writeHead(status, { ...headers, 'content-type': blob.type }).end(Buffer.from(await blob.arrayBuffer()));
  });
}

async function read(request) {
  const chunks = [];
  let bytes = 0;
  for await (const chunk of request) {
    bytes += chunk.length;
    if (bytes > BODY_BYTES_MAX) throw new HttpError(413, `body: too large (expected: at most ${BODY_BYTES_MAX} bytes)`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function parse(body) {
  try {
    return Object(JSON.parse(body));
  } catch {
    throw new HttpError(400, 'body: malformed (expected: JSON)');
  }
}
