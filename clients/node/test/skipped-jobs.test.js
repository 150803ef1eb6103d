import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SkippedJobs } from '../lib/skipped-jobs.js';

test('a skipped job is named once, unless a primary has renewed its lease since', () => {
  const jobs = new SkippedJobs();
  jobs.add(100, 'cleanup');
  jobs.add(880, 'invoices');
  jobs.primarySeen = 1000;
  assert.deepEqual([jobs.takeUnattended(108), jobs.takeUnattended(108)], [['invoices'], []]);
});
