// Program of the contract for work, with the Node.js client: WAY POOL URL. ../README.md describes it.
'use strict';

const { existsSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Member, SKIPPED } = require('coordinator-client');

const MAX_STEPS = 6000, PAUSE = 50;

const [way, pool, nodes] = process.argv.slice(2);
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

/** @type {Record<string, () => Promise<unknown>>} */
const ways = {
  run: () => member.run(sendInvoices),

  async job() {
    void member.run();
    const job = member.primaryOnly(sendInvoices);
    try {
      for (let i = 0; i < MAX_STEPS && await job() === SKIPPED; i++) {
        event('caller skipped');
        await sleep(PAUSE);
      }
      event('caller ran');
    } catch {
      event('caller failed');
    }
  },
};

void ways[way]();
