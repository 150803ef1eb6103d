// Instance with jobs, with the Node.js client. JobClient.java describes its arguments, and JobJournal.java its journal.
import { once } from 'node:events';
import { openSync, writeSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { Member } from '../../../../clients/node/index.js';

const [pool, instance, nodes, journalFile, ...jobs] = process.argv.slice(2);
const journal = openSync(journalFile, 'a');

/**
 * @param {string} step
 * @param {number | bigint} epoch
 */
function note(step, epoch, job = '-', due = new Date(0)) {
  writeSync(journal, `${step} ${Date.now()} ${instance} ${epoch} ${job} ${due.getTime() / 1000}\n`);
}

const member = new Member(pool, instance, { nodes });
for (const description of jobs) {
  const [name, cron, millis, repeats] = description.split(';');
  member.schedule(name, cron, async ({ due, epoch, signal }) => {
    note('STARTED', epoch, name, due);
    const end = await setTimeout(Number(millis), 'FINISHED', { signal }).catch(() => 'ABORTED');
    note(end, epoch, name, due);
  }, { repeatInterrupted: repeats === 'true' });
}
await member.run(async ({ epoch, signal }) => {
  note('WORKING', epoch);
  await once(signal, 'abort');
});
