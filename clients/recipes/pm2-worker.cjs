// Worker with work that runs in one process of all hosts.
//
//     pm2 start pm2-worker.cjs --instances 2 --kill-timeout 15000
'use strict';

const { hostname } = require('node:os');
const { setTimeout: sleep } = require('node:timers/promises');
const { Member, SupersededError } = require('coordinator-client');

/** @param {import('coordinator-client').Lease} lease */
async function sendMail({ epoch, signal, progress }) {
  while (true) {
    console.log(`sending mail in epoch ${epoch}`);
    progress();
    await sleep(10_000, undefined, { signal });
  }
}

const member = new Member('mail', `${hostname()}-${process.env.NODE_APP_INSTANCE}`, { progressDeadlineMs: 60_000 });
const stopping = new Promise((resolve) => process.on('SIGTERM', resolve).on('SIGINT', resolve));
stopping.then(() => member.leave());
member
  .run(sendMail, { retry: true })
  .catch((error) => {
    if (!(error instanceof SupersededError)) throw error;
    return stopping; // Replaced by a reload. If it ended before pm2's signal, pm2 would start it again.
  })
  .then(() => process.exit());
