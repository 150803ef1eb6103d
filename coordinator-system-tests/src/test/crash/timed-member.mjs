// Instance of the crash benchmark, with the Node.js client. CrashClient.java describes its arguments and its output.
import { once } from 'node:events';
import { Member } from '../../../../clients/node/index.js';

const [pool, instance, nodes, authority, state] = process.argv.slice(2);
process.stdin.on('end', () => process.exit());
console.log('ready');
await once(process.stdin, 'data');

const joining = process.hrtime.bigint();
const options = { nodes, ca: authority || undefined, endsWithProcess: !state, stateDir: state || undefined };
await new Member(pool, instance, options).run(async (lease) => {
  console.log(`working ${process.hrtime.bigint()} ${joining} ${lease.epoch}`);
  await once(lease.signal, 'abort');
  console.log('stopped');
});
