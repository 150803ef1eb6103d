/** Small charts of the cluster's activity. */

/** @import {Period} from './types.js' */

import { h, svg } from './dom.js';
import { micros, rough } from './durations.js';
import { card, counted, number, percent } from './parts.js';

const BARS = 30;

/**
 * Charts of check-ins, commit latency and failovers.
 *
 * @param {Period[]} periods
 */
export function activityCharts(periods) {
  /** @type {(value: (period: Period) => number, some?: Period[]) => number} */
  const sum = (value, some = periods) => some.reduce((total, period) => total + value(period), 0);
  const span = sum((period) => period.lengthMs);
  const last = periods.slice(-5);
  const rate = (1000 * sum((period) => period.checkIns, last)) / Math.max(1, sum((period) => period.lengthMs, last));
  const commits = periods.map((period) => period.commitUs).filter((value) => value > 0);
  const rates = periods.map((period) => (1000 * period.checkIns) / period.lengthMs);
  /** @type {(name: string, title: string, value: string, note: string, drawing: Element) => HTMLElement} */
  const chart = (name, title, value, note, drawing) =>
    card(
      name,
      title,
      null,
      h('p', { class: 'figure' }, h('strong', {}, value), ' ', h('small', {}, note)),
      drawing,
      h('p', { class: 'axis' }, h('span', {}, span > 0 ? `${rough(Math.round(span / 1000) * 1000)} ago` : ''), h('span', {}, 'now')),
    );
  const perSecond = (/** @type {number} */ value) => (value < 10 ? value.toFixed(1) : number(Math.round(value)));
  return h(
    'div',
    { id: 'charts', class: 'charts' },
    chart('check-ins', 'Check-ins', `${perSecond(rate)}/s`, `peak ${perSecond(Math.max(0, ...rates))}/s`, area(rates)),
    chart(
      'commits',
      'Commit latency',
      commits.length > 0 ? micros(commits.at(-1)) : '–',
      commits.length > 0 ? `peak ${micros(Math.max(...commits))}` : 'not reported',
      area(commits),
    ),
    chart(
      'failovers',
      'Failovers',
      number(sum((period) => period.failovers)),
      `and ${counted(sum((period) => period.handovers), 'handover')}`,
      bars(periods),
    ),
  );
}

/** @param {number[]} values */
function area(values) {
  const top = 1.15 * Math.max(1e-9, ...values);
  const points = values.map((value, index) => `${(100 * index) / (values.length - 1)},${39 - (39 * value) / top}`);
  return svg(
    'svg',
    { class: 'plot', viewBox: '0 0 100 40', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    values.length > 1 && [
      svg('polygon', { points: `0,40 ${points.join(' ')} 100,40` }),
      svg('polyline', { points: points.join(' ') }),
    ],
  );
}

/** @param {Period[]} periods */
function bars(periods) {
  const groups = Array.from({ length: BARS }, () => ({ failovers: 0, handovers: 0 }));
  periods.forEach((period, index) => {
    const group = groups[Math.floor(((index + 0.5) * BARS) / periods.length)];
    group.failovers += period.failovers;
    group.handovers += period.handovers;
  });
  const top = Math.max(2, ...groups.map((group) => group.failovers + group.handovers));
  return h(
    'div',
    { class: 'plot bars', 'aria-hidden': 'true' },
    groups.map(({ failovers, handovers }) =>
      h(
        'span',
        { title: `${counted(failovers, 'failover')}, ${counted(handovers, 'handover')}` },
        h('i', { class: 'handovers', style: { height: percent(handovers / top) } }),
        h('i', { class: 'forced', style: { height: percent(failovers / top) } }),
      ),
    ),
  );
}
