import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import process from 'node:process';
import { test } from 'node:test';

test('creating the SDK in Node.js prints nothing', () => {
  const script = `
    import { createSdk } from '${import.meta.resolve('../dist/sdk.js')}';
    createSdk('ws://127.0.0.1:1', { token: 'secret' });`;

  const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', script]);

  assert.deepEqual({ status, output: `${stdout}${stderr}` }, { status: 0, output: '' });
});
