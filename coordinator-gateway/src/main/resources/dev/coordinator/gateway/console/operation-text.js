/** Text of the result of an operation, as in coordctl. */

import { exact } from './durations.js';

const within = (outlook) => (outlook.withinMs === undefined ? '' : ` for ${exact(Number(outlook.withinMs))}`);

function primary(outlook) {
  if (outlook.primary) {
    return `${outlook.primary} is primary.`;
  }
  return outlook.successor ? `There is no primary yet; ${outlook.successor} takes over next.` : 'There is no primary.';
}

const successorText = (successor) => (successor ? `Then ${successor} takes over.` : 'No other instance takes over.');

/** Texts by operation. */
export const RESULTS = {
  switchOver: (outlook) => {
    const follows = outlook.successor || 'the best candidate';
    return outlook.primary
      ? `${outlook.primary} is asked to stop; then ${follows} takes over.`
      : `${follows} is asked to become primary.`;
  },
  pause: (outlook, pool) =>
    `${pool} is paused${within(outlook) || ' until it is resumed'}. ` +
    (outlook.primary
      ? `${outlook.primary} stays primary. If its lease ends, no other instance takes over.`
      : 'It has no primary, and only the last primary can take the lease again.'),
  resume: (outlook, pool) => `Automatic failover is resumed for ${pool}. ${primary(outlook)}`,
  cordon: (outlook, pool, instance, successor) =>
    `${instance} is cordoned${within(outlook)} and can’t be primary.` +
    (outlook.primary === instance
      ? ` It is the primary now, so it is asked to stop. ${successorText(successor)}`
      : ''),
  uncordon: (outlook, pool, instance) =>
    `${instance} is no longer cordoned. ${primary(outlook)}`,
  callOffHandover: (outlook, pool) =>
    outlook.primary
      ? `${outlook.primary} stays primary of ${pool}.`
      : `No handover is running in ${pool}. ${primary(outlook)}`,
};
