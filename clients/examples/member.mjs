#!/usr/bin/env node
// Prints when this instance is primary.
//
//     COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 node member.mjs POOL INSTANCE
//
// Uses the package in clients/node. Guide: docs/guide/node.md
import { setTimeout as sleep } from 'node:timers/promises';
import { Member } from '../node/index.js'; // 'coordinator-client' if it is installed

const [pool, instance] = process.argv.slice(2);
if (!pool || !instance || process.argv.length !== 4) {
  console.error('usage: COORDINATOR_URLS=http://n1:7402,http://n2:7402 node member.mjs POOL INSTANCE');
  process.exit(2);
}

async function work({ epoch, signal }) {
  console.log(`primary epoch=${epoch}`);
  try {
    while (true) {
      await sleep(10_000, undefined, { signal }); // do a part of the work here, and pass the epoch to all that it writes
    }
  } finally {
    console.log('standby');
  }
}

const member = new Member(pool, instance);
await member.run(work); // whenever this instance is primary
