// Instance of a fault run, with the Node.js client. RecordingClient.java describes its arguments and its output.
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import http from '../../../../clients/node/lib/http.js';

const { send } = http;
http.send = async (request, ...rest) => {
  if (!request.path.includes(':checkIn')) return send(request, ...rest);
  const sent = process.hrtime.bigint();
  let response = { epoch: '0', logIndex: '0', leaseValidMs: '0' };
  try {
    const result = await send(request, ...rest);
    if (result[0] === 200) response = JSON.parse(result[2]);
    return result;
  } finally {
    const pool = request.path.split('/')[3], { epoch, logIndex, leaseValidMs } = response;
    writeSync(1, `${process.hrtime.bigint()} ${pool} ${epoch} checked-in ${sent} ${logIndex} ${leaseValidMs}\n`);
  }
};
// Only now, because the client keeps the function that it finds.
const { CheckpointError, Member } = await import('../../../../clients/node/index.js');

const [instance, nodes, authority, stateDir, ...pools] = process.argv.slice(2);
let written = 0;

/** @typedef {import('../../../../clients/node/index.js').Lease} Lease */

/**
 * @param {string} pool
 * @param {Lease} lease
 * @param {string} text
 * @param {bigint} nanos
 */
function record(pool, lease, text, nanos = process.hrtime.bigint()) {
  writeSync(1, `${nanos} ${pool} ${lease.epoch} ${text}\n`);
}

/**
 * @param {string} pool
 * @param {Lease} lease
 */
async function write(pool, lease) {
  while (pool !== pools[0] && !lease.mustStop()) {
    const name = `c${++written % 4}`, value = `${lease.epoch}-${written}`;
    record(pool, lease, `sent ${name}=${value}`);
    try {
      await lease.writeCheckpoints({ [name]: value });
      record(pool, lease, `confirmed ${name}=${value}`);
    } catch (error) {
      if (!(error instanceof CheckpointError)) throw error;
      console.error(error.message);
    }
    await sleep(300);
  }
}

/**
 * @param {string} pool
 * @param {Lease} lease
 */
async function work(pool, lease) {
  record(pool, lease, ['began', ...Object.entries(lease.checkpoints.values).map((pair) => pair.join('='))].join(' '));
  const writer = write(pool, lease);
  for (let now = process.hrtime.bigint(); !lease.mustStop(); now = process.hrtime.bigint()) {
    record(pool, lease, 'held', now);
    await sleep(pool === pools[0] ? 200 : 20);
  }
  record(pool, lease, 'ended');
  await writer;
}

const options = { nodes, ca: authority || undefined, stateDir: stateDir || undefined, endsWithProcess: stateDir !== '' };
await Promise.all(pools.map((pool) => new Member(pool, instance, options).run((lease) => work(pool, lease))));
