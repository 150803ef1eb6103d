// The connection that is kept between requests, and TLS.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import dns from 'node:dns';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Connection, send } from '../lib/http.js';
import { ConnectionClosedError } from '../lib/state-machine.js';

/** @import { TestContext } from 'node:test' */

const openssl = { skip: Boolean(spawnSync('openssl', ['version']).error) && 'openssl makes the certificates' };

/**
 * Starts a server that responds with the port of the client, or closes the connection if the path says so.
 *
 * @param {TestContext} t
 * @param {https.ServerOptions} [tls]
 * @returns {Promise<(origin: string, files?: { ca?: string }, path?: string) => Promise<string>>} sends a request
 */
async function serve(t, tls) {
  const server = (tls ? https.createServer(tls) : http.createServer()).listen(0, '127.0.0.1');
  server.on('request', ({ url, socket }, response) => (url === '/close' ? socket.destroy() : response.end(`${socket.remotePort}`)));
  await once(server, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address()), connection = new Connection();
  t.after(() => {
    connection.close();
    server.close();
  });
  return async (origin, files = {}, path = '/') => {
    const [, , text] = await send({ node: `${origin}:${port}`, path, body: {} }, files, undefined, connection);
    return text;
  };
}

/**
 * Makes the certificate of a node, which is issued by an intermediate authority.
 *
 * @param {TestContext} t
 */
function certify(t) {
  const folder = mkdtempSync(join(tmpdir(), 'coordinator-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [name, issuer] of [['other'], ['root'], ['intermediate', 'root'], ['node', 'intermediate']]) {
    execFileSync('openssl', [
      'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', `/CN=${name}`,
      '-keyout', `${name}.key`, '-out', `${name}.crt`, '-addext', 'subjectAltName=IP:127.0.0.1,DNS:n1.test',
      ...(issuer ? ['-CA', `${issuer}.crt`, '-CAkey', `${issuer}.key`] : []),
    ], { cwd: folder, stdio: 'ignore' });
  }
  const path = (/** @type {string} */ name) => join(folder, name);
  const cert = `${readFileSync(path('node.crt'))}${readFileSync(path('intermediate.crt'))}`;
  return { path, tls: { cert, key: readFileSync(path('node.key')) } };
}

test('the connection is kept until the other side closes it', async (t) => {
  const post = await serve(t), first = await post('http://127.0.0.1');
  assert.equal(await post('http://127.0.0.1'), first);
  await assert.rejects(post('http://127.0.0.1', {}, '/close'), ConnectionClosedError);
  await assert.rejects(post('http://127.0.0.1', {}, '/close'), { code: 'ECONNRESET' }); // a new connection has failed
  assert.notEqual(await post('http://127.0.0.1'), first);
});

for (const [peer, afterRecall, recallWait, expected] of /** @type {[string, string, number, string][]} */ ([
  ['a node', 'Long-Poll: recalled', 60_000, '1'],
  ['a proxy whose response comes by chance', 'Via: proxy', 60_000, '2'],
  ['an older node', '', 5, '2'],
])) {
  test(`a leave after a long poll has connection ${expected} to ${peer}`, async (t) => {
    let connections = 0;
    const poll = new AbortController(), connection = new Connection();
    const server = net.createServer((socket) => {
      const number = ++connections;
      const respond = (headers = '') => socket.write(`HTTP/1.1 200 OK\r\n${headers}Content-Length: 1\r\n\r\n${number}`);
      socket.on('error', () => {}).on('data', (data) => {
        if (String(data).startsWith('POST /poll')) setImmediate(() => poll.abort());
        else if (String(data).startsWith('POST')) respond();
        else if (afterRecall) respond(`${afterRecall}\r\n`);
      });
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => {
      connection.close();
      server.close();
    });
    const node = `http://127.0.0.1:${/** @type {net.AddressInfo} */ (server.address()).port}`;
    await send({ node, path: '/', body: {} }, {}, undefined, connection);
    connection.recallWait = recallWait;

    await send({ node, path: '/poll', body: {}, wait: 60_000 }, {}, poll.signal, connection).catch(() => {});

    assert.equal((await send({ node, path: '/', body: {} }, {}, undefined, connection))[2], expected);
  });
}

test('a changed authority applies to the next request', openssl, async (t) => {
  const { path, tls } = certify(t), post = await serve(t, tls), ca = path('ca.crt');
  copyFileSync(path('root.crt'), ca);
  assert.equal(await post('https://127.0.0.1', { ca }), await post('https://127.0.0.1', { ca }));
  copyFileSync(path('other.crt'), ca);
  await assert.rejects(post('https://127.0.0.1', { ca }), /certificate/);
});

test('an intermediate authority is enough, and a name may have a last dot and ::1 first', openssl, async (t) => {
  const { path, tls } = certify(t), ca = path('intermediate.crt');
  /** @type {string[]} */
  const names = [];
  const post = await serve(t, { ...tls, SNICallback: (name, done) => names.push(name) && done(null) });
  const addresses = [{ address: '::1', family: 6 }, { address: '127.0.0.1', family: 4 }];
  /** @type {import('node:net').LookupFunction} */
  const lookup = (_, { all }, done) => process.nextTick(() => (all ? done(null, addresses) : done(null, '::1', 6)));
  t.mock.method(dns, 'lookup', lookup);
  await post('https://n1.test.', { ca });
  assert.deepEqual(names, ['n1.test']);
  await assert.rejects(post('https://n2.test.', { ca }), /altnames/);
});
