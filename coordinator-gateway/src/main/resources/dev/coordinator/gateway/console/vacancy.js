/** Card of a pool without a primary: the reason as its headline, since when, and what to do. */

/** @import {Explanation, Instance, PoolData} from './types.js' */

import { h } from './dom.js';
import { countdown } from './durations.js';
import { ineligibleReason, reason } from './instance-text.js';
import { byName, card, clock, icon, number, remedy } from './parts.js';

const INSTANCES = 4;

/** @param {{check: string}} finding whether this card replaces its banner */
export const isAboutVacancy = ({ check }) => check === 'primary' || check === 'idle';

/** @type {(data: PoolData, now: number) => HTMLElement} */
export function vacancyCard(data, now) {
  const { explanation, instances } = data;
  const finding = explanation.pool.findings.find(isAboutVacancy);
  const tone = finding?.check === 'idle' ? 'plain' : 'bad';
  const barred = instances
    .filter((each) => !each.left && ineligibleReason(each) !== null)
    .sort((one, other) => Number(other.live) - Number(one.live) || byName(one.instanceId, other.instanceId));
  return card(
    'lease',
    'No primary',
    null,
    h('p', { class: `headline why ${tone}` }, icon(tone), h('strong', {}, why(explanation, instances, finding?.text ?? ''))),
    h('p', { class: 'note' }, since(data, now)),
    barred.length > 0 &&
      h(
        'ul',
        { class: 'ranking' },
        barred.slice(0, INSTANCES).map((each) => h('li', {}, h('b', {}, each.instanceId), ` ${ineligibleReason(each)}`, reason(each) && ` (${reason(each)})`)),
        barred.length > INSTANCES && h('li', {}, `and ${number(barred.length - INSTANCES)} more`),
      ),
    finding && !finding.remedy.includes('coordctl explain') && remedy(finding),
  );
}

/** @type {(explanation: Explanation, instances: Instance[], finding: string) => string} */
function why({ pool }, instances, finding) {
  const live = instances.filter((each) => each.live && !each.left);
  if (pool.state !== 'POOL_STATE_VACANT' || live.length === 0) {
    return finding.replace(/^no primary( yet)?(: |, and )/, '') || 'no instance is chosen yet';
  }
  if (live.some((each) => ineligibleReason(each) === null)) {
    return pool.paused ? 'the pool is paused, so no other instance takes over' : 'the instances that could take over are late with their check-ins';
  }
  const [only] = live;
  const all = live.length === 1 ? 'the only running instance' : 'every running instance';
  if (live.every((each) => each.cordon)) {
    return `${all} is cordoned`;
  }
  if (live.every((each) => !each.electable)) {
    const isSame = only.unelectableReason !== '' && live.every((each) => each.unelectableReason === only.unelectableReason);
    return `${all} reports${isSame ? `: ${only.unelectableReason}` : ' that it must not be primary'}`;
  }
  return 'the running instances are cordoned, or report that they must not be primary';
}

/** @type {(data: PoolData, now: number) => string} */
function since({ timeline: { terms }, instances, explanation: { pool } }, now) {
  const last = terms.at(-1);
  if (last) {
    const start = Number(last.outageFromMs) || Number(last.endMs) || now;
    return `Since ${clock(start, now)}, for ${countdown(now - start)}. ${pool.lastChange ? `Last change: ${pool.lastChange.text}.` : ''}`;
  }
  // The time of its creation is not stored, but the pool is at least as old as its instances.
  const age = Math.max(0, ...instances.map((each) => Math.max(Number(each.liveForMs), Number(each.lastCheckInAgoMs))));
  return `It has never had a primary${instances.length > 0 ? `, and has waited for one since ${clock(now - age, now)} or longer` : ''}.`;
}
