import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';

for (const name of ['@skein/client', '@skein/client/server']) {
  test(`import and require load one copy of ${name}`, async () => {
    assert.deepEqual({ ...createRequire(import.meta.url)(name) }, { ...(await import(name)) });
  });
}
