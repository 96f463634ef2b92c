// Onboards a tenant with a client that knows only the OpenAPI file. Arguments: the gateway and the root key.
import { createClient } from './client/client/index.js';
import { createKey, createNamespace, getUsage, publish } from './client/index.js';

const [baseUrl, rootKey] = process.argv.slice(2);
const connect = (key: string) => createClient({ baseUrl, headers: { 'X-API-Key': key } });
const root = { client: connect(rootKey), throwOnError: true } as const;

await createNamespace({ ...root, body: { spec: { name: 'umbrella', shards: 1, quota: { stored_bytes: 1_000_000 } } } });
const { data: { key, secret } } = await createKey({
  ...root,
  body: {
    key: { capabilities: [{ channels: 'umbrella:*', permissions: ['PERMISSION_ADMIN', 'PERMISSION_PUBLISH'] }] },
  },
});

const client = connect(`${key.id}.${secret}`);
const published = await publish({ client, throwOnError: true, body: { channel: 'umbrella:lobby', data: { n: 1 } } });
const [usage] = (await getUsage({ client, throwOnError: true, body: {} })).data.namespaces;
const { error } = await getUsage({ client, body: { namespace: 'default' } });

console.log(`offset ${published.data.result?.offset}, messages ${usage.messages}, quota ${usage.quota?.stored_bytes},`
  + ` another tenant ${typeof error === 'object' ? error.reason : error}`);
