// Worker with a job that runs in one process of all hosts.
//
//     pm2 start pm2-worker.cjs --instances 2 --kill-timeout 15000
'use strict';

const { hostname } = require('node:os');
const { setTimeout: sleep } = require('node:timers/promises');
const { Member } = require('coordinator-client');

/** @param {import('coordinator-client').Lease} lease */
async function sendMail({ epoch, signal, progress }) {
  while (true) {
    console.log(`sending mail in epoch ${epoch}`);
    progress();
    await sleep(10_000, undefined, { signal });
  }
}

// With the process id in the name, the old and the new process of `pm2 reload` are two instances.
const member = new Member('mail', `${hostname()}-${process.pid}`, { progressDeadlineMs: 60_000 });
for (const name of ['SIGTERM', 'SIGINT']) process.once(name, () => member.leave());
member.run(sendMail, { retry: true }).then(() => process.exit());
