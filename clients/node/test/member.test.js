// The whole client, with a scripted node on the loopback interface.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { Member, SupersededError } from '../index.js';
import { uptimeClock } from '../lib/clock.js';
import { send } from '../lib/http.js';
import { MembershipStateMachine } from '../lib/state-machine.js';

const logger = { info() {}, warn() {} };
const SHORT_LEASE_MS = 4_000; // still valid if the machine pauses before the response arrives

/**
 * Grants one lease to each run, and then leaves its check-ins unanswered until they are cut off. If there is a role
 * `then`, it answers them with that.
 */
async function start(t, { leaseMs = 100_000, role = 'ROLE_PRIMARY', then, tls } = {}) {
  const requests = [];
  const server = (tls ? https : http).createServer(tls ?? {}, async (request, response) => {
    let text = '';
    for await (const part of request) text += part;
    const body = JSON.parse(text);
    requests.push({ path: request.url.split('?')[0], body, token: request.headers.authorization });
    const renews = body.holdingEpoch && !body.release;
    if (renews && !then) return;
    if (renews && then === 'hang up') return request.destroy();
    response.end(JSON.stringify({
      role: renews ? then : role, reason: 'ROLE_REASON_GRANTED', epoch: '7', nonce: '0', seq: body.seq, checkpoints: {},
      leaseValidMs: `${leaseMs}`, nextCheckInMs: '50',
    }));
  });
  await new Promise((ready) => server.listen(0, '127.0.0.1', ready));
  t.after(() => server.close());
  return { requests, nodes: [`${tls ? 'https' : 'http'}://127.0.0.1:${server.address().port}/`] };
}

test('the signal is aborted in time while the node is silent', async (t) => {
  const { requests, nodes } = await start(t, { leaseMs: SHORT_LEASE_MS });
  const member = new Member('billing', 'a/b', { nodes, logger });
  let seen;
  await member.run(async (lease) => {
    const error = await sleep(30_000, undefined, { signal: lease.signal }).catch((abort) => abort);
    seen = [lease.epoch, error?.name, lease.mustStop()];
    member.leave();
  });
  assert.deepEqual(seen, [7, 'AbortError', true]);
  assert.equal(requests.at(-1).path, '/v1/pools/billing/instances/a%2Fb:leave');
});

test('leave() stops the work and then ends run()', async (t) => {
  const { requests, nodes } = await start(t);
  const member = new Member('billing', 'a', { nodes, logger, address: '10.0.0.7:80', priority: 5 });
  await member.run(async ({ signal }) => {
    member.leave();
    assert(signal.aborted || await new Promise((done) => signal.addEventListener('abort', () => done(true))));
  });
  assert.equal(requests[0].body.address, '10.0.0.7:80');
  assert.equal(requests[0].body.priority, 5);
  assert(requests.at(-1).path.endsWith(':leave'));
});

test('work that fails leaves the pool', async (t) => {
  const { requests, nodes } = await start(t);
  const run = new Member('billing', 'a', { nodes, logger }).run(async () => {
    throw new Error('the database is gone');
  });
  await assert.rejects(run, /database/);
  assert(requests.at(-1).path.endsWith(':leave'));
});

test('work sees the end of its lease although the event loop was blocked, and may fail then', async (t) => {
  const { requests, nodes } = await start(t, { leaseMs: SHORT_LEASE_MS });
  const member = new Member('billing', 'a', { nodes, logger }), seen = [];
  await member.run(async (lease) => {
    while (!lease.mustStop()); // blocks the event loop
    setTimeout(() => member.leave());
    seen.push(lease.signal.aborted);
    lease.signal.throwIfAborted();
    seen.push('continues');
  });
  assert.deepEqual(seen, [true]);
  assert(requests.at(-1).path.endsWith(':leave'));
});

test('instances begin at different nodes', () => {
  const nodes = ['http://n1', 'http://n2', 'http://n3'];
  const machines = Array.from({ length: 100 }, () => new MembershipStateMachine('billing', 'a', nodes, 5n, {}, logger));
  assert.deepEqual(new Set(machines.map((machine) => machine.nextRequest(0).node)), new Set(nodes));
});

test('without an uptime, the wall clock counts suspensions', () => {
  for (const unreadable of ['/proc/no-uptime', '/']) {
    const uptime = uptimeClock(unreadable)();
    assert(Math.abs(uptime - Date.now()) < 60_000, `${uptime}`);
  }
});

test('a superseded run ends', async (t) => {
  const { requests, nodes } = await start(t, { role: 'ROLE_SUPERSEDED' });
  await assert.rejects(new Member('billing', 'a', { nodes, logger }).run(async () => {}), SupersededError);
  assert.deepEqual(requests.map(({ path }) => path.split(':').pop()), ['checkIn', 'leave']);
});

test('the signal is aborted before the log is written, which may block', async (t) => {
  const { nodes } = await start(t, { then: 'ROLE_DRAINING' });
  let signal;
  const aborted = [];
  const info = (line) => line.includes('DRAINING') && aborted.push(signal.aborted);
  const member = new Member('billing', 'a', { nodes, logger: { ...logger, info } });
  await member.run(async (lease) => {
    signal = lease.signal;
    await sleep(30_000, undefined, { signal }).catch(() => member.leave());
  });
  assert.deepEqual(aborted, [true]);
});

test('URLs of nodes', async (t) => {
  const { nodes: [url] } = await start(t, { role: 'ROLE_SUPERSEDED' });
  for (const nodes of [url, [url], `${url}, ${url}`, url.replace('http', 'HTTP')]) {
    await assert.rejects(new Member('billing', 'a', { nodes, logger }).run(async () => {}), SupersededError);
  }
  for (const nodes of ['htps://n1:7402', 'http://user:SECRET@n1:7402']) {
    assert.throws(
      () => new Member('billing', 'a', { nodes }),
      (error) => error instanceof TypeError && !inspect(error).includes('SECRET'));
  }
  assert.throws(() => new Member('billing', 'a', { nodes: 'http://n1:7402', ca: 'ca.crt' }), TypeError);
});

test('the signal is aborted in time while standard error is blocked', async (t) => {
  const { nodes } = await start(t, { leaseMs: SHORT_LEASE_MS, then: 'hang up' });
  // `sleep` reads nothing. The lines of `yes` fill the pipe before a failure is logged.
  const program = `
    import { spawn } from 'node:child_process';
    import { Member } from '${new URL('../index.js', import.meta.url)}';
    await new Member('billing', 'a', { nodes: ${JSON.stringify(nodes)} }).run(async ({ signal }) => {
      spawn('yes', { stdio: ['ignore', 2, 'ignore'] });
      await new Promise((stop) => signal.addEventListener('abort', stop));
      console.log('stopped');
    });`;
  const command = '{ "$0" --input-type=module -e "$1" 2>&1 >&3 | sleep 60; } 3>&1';
  const shell = spawn('sh', ['-c', command, process.execPath, program], {
    detached: true, stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.after(() => process.kill(-shell.pid, 'SIGKILL'));
  const timeout = setTimeout(() => process.kill(-shell.pid, 'SIGKILL'), 20_000);
  const [text] = await Promise.race([once(shell.stdout, 'data'), once(shell, 'exit')]);
  clearTimeout(timeout);
  assert.equal(String(text), 'stopped\n');
});

test('an invalid token is not logged', async (t) => {
  const tokenFile = join(folderOf(t), 'token');
  for (const text of ['SECRET\nSECRET', 'SECRET\u00e4', 'SECRET'.repeat(2000), ' ']) {
    writeFileSync(tokenFile, text);
    const call = send({ node: 'http://127.0.0.1:1', path: '/', body: {} }, { tokenFile });
    await assert.rejects(call, ({ message }) => message.includes(tokenFile) && !message.includes('SECRET'));
  }
});

test('TLS with a client certificate, and a token that is replaced', async (t) => {
  const files = certify(t);
  if (!files) return;
  const { certificate, key } = files, tokenFile = join(folderOf(t), 'token');
  writeFileSync(tokenFile, 'first\n');
  const cert = readFileSync(certificate);
  const tls = { cert, key: readFileSync(key), ca: cert, requestCert: true, rejectUnauthorized: true };
  const { requests, nodes: [url] } = await start(t, { tls });
  const nodes = [url.replace('https://', '')];
  const member = new Member('billing', 'a', { nodes, logger, ca: certificate, certificate, key, tokenFile });
  await member.run(async () => {
    writeFileSync(tokenFile, 'second\n');
    member.leave();
  });
  assert.equal(requests[0].token, 'Bearer first');
  assert.equal(requests.at(-1).token, 'Bearer second');
});

test('nodes are verified whatever the environment says', async (t) => {
  const files = certify(t), others = certify(t);
  if (!files) return;
  const { requests, nodes } = await start(t, {
    tls: { cert: readFileSync(files.certificate), key: readFileSync(files.key) },
  });
  process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0';
  t.after(() => delete process.env.NODE_TLS_REJECT_UNAUTHORIZED);
  await assert.rejects(send({ node: nodes[0], path: '', body: {} }, { ca: others.certificate }), /certificate/);
  assert.equal(requests.length, 0);
});

function folderOf(t) {
  const folder = mkdtempSync(join(tmpdir(), 'coordinator-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Returns the files of a new certificate, or skips the test. */
function certify(t) {
  const folder = folderOf(t), certificate = join(folder, 'tls.crt'), key = join(folder, 'tls.key');
  try {
    execFileSync('openssl', [
      'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2', '-subj', '/CN=node',
      '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', key, '-out', certificate,
    ], { stdio: 'ignore' });
    return { certificate, key };
  } catch (error) {
    if (error.code !== 'ENOENT') throw error;
    t.skip('openssl makes the certificates');
    return undefined;
  }
}
