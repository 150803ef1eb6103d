// Program of the contract for work, with the Node.js client: WAY POOL URL [VARIANT]. ../README.md describes it.
'use strict';

const { spawn } = require('node:child_process');
const { existsSync, rmSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Member } = require('coordinator-client');

const MAX_STEPS = 6000, PAUSE = 50;

const [way, pool, nodes, variant] = process.argv.slice(2);
const member = new Member(pool, 'a', { nodes, logger: console });

/** @type {(text: string) => void} */
const event = (text) => console.log(`EVENT ${Math.round(performance.now())} ${text}`);

/** @param {import('coordinator-client').Lease} lease */
async function sendInvoices(lease) {
  event('began');
  lease.signal.addEventListener('abort', () => event('asked'));
  for (let i = 0; i < MAX_STEPS && !existsSync('finish'); i++) {
    if (existsSync('fail')) throw new RangeError('no access with Tr0ub4dor');
    await sleep(PAUSE);
  }
  event('finished');
}

/** @param {string} order */
function takesOrder(order) {
  if (!existsSync(order)) return false;
  rmSync(order);
  return true;
}

/** @param {{signal: AbortSignal}} run */
async function runJob({ signal }) {
  event('began');
  for (let i = 0; i < MAX_STEPS && !existsSync('finish') && !takesOrder('finish-once'); i++) {
    if (existsSync('fail') || takesOrder('fail-once')) throw new RangeError('no access with Tr0ub4dor');
    if (signal.aborted) {
      event('interrupted');
      if (variant === 'throws') throw new RangeError('no access with Tr0ub4dor');
      return;
    }
    await sleep(PAUSE);
  }
  event('finished');
}

/** @type {Record<string, () => Promise<unknown>>} */
const ways = {
  run: () => member.run(sendInvoices),

  job() {
    if (variant === 'child') member.schedule('invoices', 3_600_000, () => void spawn('sh', ['child'], { stdio: 'inherit' }));
    else member.schedule('invoices', variant === 'rarely' ? '0 0 1 1 * UTC' : 1000, runJob);
    return member.run();
  },
};

void ways[way]();
