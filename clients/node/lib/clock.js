'use strict';

const { openSync, readSync } = require('./builtins.js').fs;

const NOISE = 50; // time between the readings of the two clocks

/**
 * Returns a clock that continues while the machine is suspended: the uptime, or the wall clock where there is none, as
 * in services with ProcSubset=pid. The file stays open, so that the clock also works when the process has no file
 * descriptors left. If it can't be read any more, as when lxcfs has failed, the wall clock looks like a long suspension,
 * which ends the lease.
 */
function uptimeClock(path) {
  let file;
  try {
    file = openSync(path);
  } catch {
    return Date.now;
  }
  const text = Buffer.alloc(64);
  return () => {
    try {
      return parseFloat(text.toString('ascii', 0, readSync(file, text, 0, text.length, 0))) * 1000;
    } catch {
      return Date.now();
    }
  };
}

const uptime = uptimeClock('/proc/uptime');

/**
 * Returns a monotonic clock, in milliseconds, that includes the time for which the machine was suspended.
 *
 * It is the monotonic time plus every forward jump of the uptime. The uptime alone is unsafe: in some sandboxes it
 * follows the wall clock. If that is set back, a lease would last too long.
 */
function leaseClock(monotonic = () => performance.now(), unsuspended = uptime) {
  let ahead = unsuspended() - monotonic(), suspended = 0;
  return () => {
    // The process may be paused between two readings. The monotonic clock has already counted that.
    const before = monotonic(), up = unsuspended(), after = monotonic();
    if (up - after - ahead > NOISE) {
      suspended += up - after - ahead;
      ahead = up - after;
    }
    ahead = Math.min(ahead, up - before);
    return after + suspended;
  };
}

module.exports = { uptimeClock, leaseClock };
