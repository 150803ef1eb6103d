// The connection file of `coordctl setup`.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Member } from '../index.js';
import { connectionFileOf } from '../lib/connection-file.js';

const TEXT = '# orders\nurls = https://n1:7402\ntoken = secret\n-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n';
const folder = mkdtempSync(join(tmpdir(), 'connection-'));
const connectionFile = join(folder, 'orders.connection');
after(() => rmSync(folder, { recursive: true }));

test('a file as Windows saves it is read again for its token', async () => {
  writeFileSync(connectionFile, TEXT);
  const file = connectionFileOf(connectionFile, false);
  writeFileSync(connectionFile, `\uFEFF${TEXT.replace('secret', 'newer').replaceAll('\n', '\r\n')}`);
  assert.deepEqual([file?.urls, await file?.token()], ['https://n1:7402', 'newer']);
});

test('content as editors and secret stores change it', async () => {
  const whole = `# ${'comment '.repeat(30)}\n${TEXT}`;
  for (const text of [
    whole, whole.replaceAll('\n', '\r'), whole.replaceAll('\n', '\n    '), whole.replaceAll('\n', ' '), JSON.stringify(whole),
    whole.replace('secret', '"secret"'), Buffer.from(whole).toString('base64'), whole.replaceAll('\n', '\n\uFEFF'),
  ]) {
    writeFileSync(connectionFile, `\uFEFF${text}`, 'utf16le');
    for (const file of [connectionFileOf(text, false), connectionFileOf(connectionFile, false)]) {
      assert.deepEqual([file?.urls, await file?.token()], ['https://n1:7402', 'secret']);
      assert.match(String(await file?.certificates()), /^-----BEGIN CERTIFICATE-----\s+AA==\s+-----END CERTIFICATE-----$/);
    }
  }
});

test('UTF-16 needs a byte-order mark, and another encoding is named', () => {
  writeFileSync(connectionFile, Buffer.from(`\uFEFF${TEXT}`, 'utf16le').swap16());
  assert.equal(connectionFileOf(connectionFile, false)?.urls, 'https://n1:7402');
  writeFileSync(connectionFile, TEXT, 'utf16le');
  assert.throws(() => connectionFileOf(connectionFile, false), /orders.connection: .*UTF-16 without a byte-order mark/);
  writeFileSync(connectionFile, `site = k\u00F6ln\n${TEXT}`, 'latin1');
  assert.throws(() => connectionFileOf(connectionFile, false), /orders.connection: .*Windows-1252/);
});

test('sites', () => {
  const file = connectionFileOf(`site = fra  # moved\nnode_sites = ams\n${TEXT}`, false);
  assert.deepEqual([file?.site, file?.nodeSites], ['fra', ['ams']]);
  assert.throws(() => connectionFileOf(`node_sites = ams,fra\n${TEXT}`, false), /node_sites has 2 entries, but urls has 1/);
});

test('a token in the wrong option is not shown', () => {
  const token = `coord_${'s3cret'.repeat(7)}`;
  for (const option of ['connectionFile', 'tokenFile', 'key', 'ca', 'nodes']) {
    for (const value of [token, `token = ${token}`]) {
      assert.throws(() => new Member('orders', 'a', { [option]: value }), /^(?!.*s3cret)TypeError/s);
    }
  }
});

test('an incomplete file is named without its token', () => {
  for (const part of ['urls', 'token', 'END']) {
    writeFileSync(connectionFile, TEXT.replace(part, 'x'));
    assert.throws(() => new Member('orders', 'a', { connectionFile }), /^(?!.*secret).*orders.connection is not a complete/);
  }
});

test('the token of the variable is not sent to other nodes', () => {
  writeFileSync(connectionFile, TEXT);
  Object.assign(process.env, { COORDINATOR_CONNECTION_FILE: connectionFile, COORDINATOR_URLS: '' });
  assert.ok(connectionFileOf(undefined, false));
  assert.equal(connectionFileOf(undefined, true), undefined);
  process.env.COORDINATOR_URLS = 'other:7402';
  assert.equal(connectionFileOf(undefined, false), undefined);
});

test('the token is not sent in plaintext', () => {
  writeFileSync(connectionFile, TEXT);
  assert.throws(() => new Member('orders', 'a', { connectionFile, nodes: 'http://balancer:7402' }), /https:\/\/HOST:PORT/);
});
