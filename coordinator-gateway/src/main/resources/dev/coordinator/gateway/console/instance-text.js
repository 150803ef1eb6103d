/** Text of an instance, as in `coordctl instances`. */

import { suspension } from './pool-text.js';
import { roleLabel } from './format.js';

const ROLE_CLASSES = {
  ROLE_PRIMARY: 'good',
  ROLE_DRAINING: 'doubtful',
  ROLE_UNELECTABLE: 'doubtful',
  ROLE_SUPERSEDED: 'bad',
};

/** Role of an instance, with its severity. */
export function role(instance) {
  return { text: roleLabel(instance.role), cssClass: ROLE_CLASSES[instance.role] || 'plain' };
}

/** State of an instance: whether it checks in, and what an operator has set. */
export function state(instance) {
  if (instance.eviction) {
    return { text: 'evicted', cssClass: 'doubtful' };
  }
  if (instance.left) {
    return { text: 'left', cssClass: 'plain' };
  }
  if (!instance.live) {
    return { text: 'lost', cssClass: 'bad' };
  }
  if (instance.cordon) {
    return { text: 'cordoned', cssClass: 'doubtful' };
  }
  return instance.fresh ? { text: 'live', cssClass: 'plain' } : { text: 'stale', cssClass: 'doubtful' };
}

/** Reason why the instance is not, or must not be, primary, and a warning if two processes use its id. Often empty. */
export function reason(instance) {
  const parts = [];
  if (instance.eviction) {
    parts.push(
      `evicted by ${instance.eviction.actor}${instance.eviction.comment ? `: ${instance.eviction.comment}` : ''}`,
    );
  } else if (instance.cordon) {
    parts.push(`cordoned ${suspension(instance.cordon)}`);
  }
  if (instance.unelectableReason && !instance.eviction) {
    parts.push(instance.unelectableReason);
  }
  if (instance.dispute) {
    parts.push('two processes check in with this id');
  }
  return parts.join('; ');
}

/** Reason why the instance can't become primary now; null if it can. */
export function ineligibleReason(instance) {
  if (instance.role === 'ROLE_PRIMARY' || instance.role === 'ROLE_DRAINING') {
    return 'is the primary already';
  }
  if (instance.eviction) {
    return 'was evicted';
  }
  if (instance.left) {
    return 'has left';
  }
  if (!instance.live) {
    return 'is lost';
  }
  if (instance.cordon) {
    return 'is cordoned';
  }
  return instance.electable ? null : 'reports that it must not be primary';
}
