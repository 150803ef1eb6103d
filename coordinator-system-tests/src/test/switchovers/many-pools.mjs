// Instance in many pools, with the Node.js client. SwitchoverTimes.java describes its arguments and its output.
import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { Member } from '../../../../clients/node/index.js';

const [instance, nodes, ...pools] = process.argv.slice(2);

await Promise.all(pools.map((pool) => {
  const member = new Member(pool, instance, { nodes });
  member.onPrimaryChange((primary) => {
    if (primary && primary.instance !== instance) console.log(`knows ${pool}`);
  });
  return member.run(async (lease) => {
    console.log(`works ${pool}`);
    while (!lease.mustStop()) {
      if (pool.endsWith('-writing')) await lease.writeCheckpoints({ offset: randomUUID() });
      await setTimeout(10_000, undefined, { signal: lease.signal });
    }
  });
}));
