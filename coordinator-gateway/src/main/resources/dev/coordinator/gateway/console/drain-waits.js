/** What a drain waits for: a cluster that responds again, and the group of a new primary. */

import { get } from './api.js';
import { delay } from './backoff.js';
import { groupTrouble } from './pool-text.js';
import { isTemporary } from './request-form.js';

export const PATIENCE_MS = 30_000;
export const RETRY_MS = 1_000;
/** For the start of a group, and for a part of it that is down. The same as in coordctl. */
const START_PATIENCE_MS = 660_000;
const PART_PATIENCE_MS = 45_000;
/** A host has this label while its start is only slow. The value is how many seconds it may take in all. */
const STILL_STARTING_LABEL = 'coordinator/still-starting';

/**
 * Repeats a request for a while, so that it outlasts a change of the leader. All requests of a drain allow that, except
 * a switchover.
 *
 * @template T
 * @param {() => Promise<T>} request
 */
export async function patiently(request) {
  const began = performance.now();
  while (true) {
    try {
      return await request();
    } catch (failure) {
      if (!isTemporary(failure) || performance.now() - began > PATIENCE_MS) {
        throw failure;
      }
      await delay(RETRY_MS);
    }
  }
}

/**
 * Waits until the group of the new primary runs, if it has one. Returns why it doesn't; empty if it does.
 *
 * @param {string} path of the pool
 * @param {string} successor that the preview has shown
 * @param {() => boolean} isStopped
 */
export async function awaitStart(path, successor, isStopped) {
  const began = performance.now();
  let startEnd = began + START_PATIENCE_MS;
  let partEnd = Infinity;
  let { pool } = await patiently(() => get(path, {}));
  const { primary } = pool;
  if (primary && primary.instanceId !== successor) {
    return `${primary.instanceId} has taken over instead of ${successor}`;
  }
  while (primary && pool.primary?.epoch === primary.epoch) {
    const trouble = groupTrouble(pool);
    const allowedSeconds = Number(pool.primary.labels[STILL_STARTING_LABEL]) || 0;
    startEnd = Math.max(startEnd, began + allowedSeconds * 1000);
    if (!trouble || isStopped() || performance.now() > Math.min(startEnd, partEnd)) {
      return trouble?.text ?? '';
    }
    if (allowedSeconds) {
      partEnd = Infinity; // The label may arrive after the finding.
    } else if (trouble.check === 'part-down') {
      partEnd = Math.min(partEnd, performance.now() + PART_PATIENCE_MS);
    }
    await delay(RETRY_MS);
    ({ pool } = await patiently(() => get(path, {})));
  }
  return primary ? `${primary.instanceId} has lost the lease before its service ran` : 'no instance has taken over';
}
