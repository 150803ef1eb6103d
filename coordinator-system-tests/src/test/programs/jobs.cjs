// Program for the Node.js client: several-jobs POOL URL. README.md describes it.
'use strict';

const { Member } = require('coordinator-client');

const DAY = 24 * 60 * 60 * 1000;

const [pool, nodes] = process.argv.slice(3);
const member = new Member(pool, { nodes, logger: console });

/** @type {(text: string) => void} */
const event = (text) => console.log(`EVENT ${Math.round(performance.now())} ${text}`);

/** Each job lasts until all have begun. */
async function severalJobs() {
  const names = ['invoices', 'reminders', 'cleanup'];
  const allBegan = Promise.withResolvers();
  let begun = 0;
  for (const name of names) {
    member.schedule(name, DAY, async () => {
      event(`ran ${name}`);
      if (++begun === names.length) allBegan.resolve(undefined);
      await allBegan.promise;
    });
    event(`called ${name}`);
  }
  await allBegan.promise;
}

void member.run();
void severalJobs().then(() => member.leave()).then(() => event('closed'));
