// Runs a job each night on one of the hosts that start this program. Guide: docs/guide/node.md
import { Member } from 'coordinator-client';

const member = new Member('billing');
member.schedule('invoices', '0 3 * * * Europe/Berlin', ({ due }) => console.log('invoices for', due));
await member.run();
