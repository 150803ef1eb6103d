// Counts the primaries of a pool in a checkpoint.
//
//     COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 node counter.mjs POOL INSTANCE
//
// Guide: docs/guide/checkpoints.md
import { setTimeout as sleep } from 'node:timers/promises';
import { Member } from '../../node/index.js'; // 'coordinator-client' if it is installed

/** @param {import('../../node/index.js').Lease} lease */
async function work(lease) {
  const count = Number(lease.checkpoints.values.count ?? 0) + 1;
  await lease.writeCheckpoints({ count: String(count) });
  console.log(`primary number ${count}`);
  while (!lease.mustStop()) await sleep(10_000, undefined, { signal: lease.signal });
}

const [pool, instance] = process.argv.slice(2);
const member = new Member(pool, instance, { leaseTtlMs: 20_000, spread: true });
await member.run(work);
