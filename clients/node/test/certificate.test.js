// The chain of a client certificate may be in any order.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { createSecureContext } from 'node:tls';
import { ownFirst } from '../lib/certificate.js';

const openssl = { skip: Boolean(spawnSync('openssl', ['version']).error) && 'openssl makes the certificates' };

test('the own certificate may come last', openssl, (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'chain-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const name of ['own', 'other']) {
    const options = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}`;
    execFileSync('openssl', ['req', '-x509', ...options.split(' ')], { cwd, stdio: 'ignore' });
  }
  const [other, own, key] = ['other', 'own', 'own.key'].map((name) => readFileSync(join(cwd, name)));
  const chain = Buffer.concat([other, own]);

  assert.throws(() => createSecureContext({ cert: chain, key }), /mismatch/);
  assert.doesNotThrow(() => createSecureContext({ cert: ownFirst(chain, key), key }));
});
