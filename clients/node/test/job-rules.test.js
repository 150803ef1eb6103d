// The rules of docs/reference/job-protocol.md, with a scripted node and clocks that the test controls.
import assert from 'node:assert/strict';
import test from 'node:test';
import { newWrite } from '../lib/checkpoints.js';
import { MembershipStateMachine } from '../lib/state-machine.js';

/** @import { TestContext } from 'node:test' */
/** @import { JobOptions } from 'coordinator-client' */
/** @import { PlanJobs, Run } from '../lib/job-runs.js' */
/**
 * @typedef {object} Body
 * @property {string} seq
 * @property {string} [holdingEpoch]
 * @property {PlanJobs} [planJobs]
 * @property {{ jobs?: object[], revision: number }} [jobReport]
 * @property {{ awaitedJob?: string, failingParts?: object[] }} [work]
 * @property {object} [checkpointWrite]
 */
/** @typedef {{ body: Body, wait: number, leaves: boolean }} Request */

const MIDNIGHT = Date.parse('2027-03-01T00:00:00Z'), HOUR = 3_600_000, VALID = 108_000;
const DRAINING = { role: 'ROLE_DRAINING', jobRequests: { runsAtStop: 'RUNS_AT_STOP_FINISH' } };

/** A primary with work and jobs, and its node. */
class Primary {
  now = 0;
  wallOffset = MIDNIGHT;
  /** @type {object} */
  standing = {}; // fields of each response
  /** @type {Map<string, Run>} */
  runs = new Map();
  /** @type {string[]} */
  warnings = [];
  machine = new MembershipStateMachine('p', 'a', ['http://n1'], 5n, {}, {
    info() {},
    warn: (/** @type {string} */ line) => this.warnings.push(line),
  });

  /**
   * @param {TestContext} t
   * @param {string[]} names
   * @param {JobOptions} options
   */
  constructor(t, names, options = {}) {
    t.mock.method(Date, 'now', () => this.now + this.wallOffset);
    for (const name of names) this.machine.schedule(0, name, '0 * * * *', () => {}, options);
    this.respond();
    this.grant = /** @type {import('../lib/term.js').Grant} */ (/** @type {unknown} */ (this.machine.grant));
    this.grant.jobs.open(this.machine.jobList);
  }

  /** @returns {Request | null} the one that is under way */
  get request() {
    this.machine.expire(this.now);
    return this.machine.inFlight ?? this.machine.nextRequest(this.now);
  }

  /** @returns {string[]} the jobs that the request asks about */
  get asked() {
    return this.request?.body.planJobs?.jobs.map(({ job, startNone }) => job.name + (startNone ? ' (start none)' : '')) ?? [];
  }

  /** @returns {boolean} */
  get releases() {
    return Boolean(this.request?.leaves) || this.request?.body.holdingEpoch === '0';
  }

  /** @returns {Request} after the time until it is due has passed */
  awaitRequest() {
    if (!this.request) this.now = Math.max(this.now, this.machine.due);
    return /** @type {Request} */ (this.request);
  }

  /**
   * Answers the next request. Jobs that don't start are due in ten seconds.
   *
   * @param {object} fields
   * @param {string[]} starts
   */
  respond(fields = {}, starts = []) {
    const request = this.awaitRequest(), { seq, planJobs, jobReport } = request.body;
    const jobs = planJobs?.jobs.map(({ job: { name } }) => (starts.includes(name)
      ? { name, start: new Date(Date.now()).toISOString() }
      : { name, next: new Date(Date.now() + 10_000).toISOString() }));
    this.machine.answered(this.now, request, 200, '', JSON.stringify({
      role: 'ROLE_PRIMARY', reason: '', seq, epoch: '7', nonce: '0', leaseValidMs: VALID, nextCheckInMs: 30_000, checkpoints: {},
      jobPlan: jobs && { jobs }, jobReportRevision: jobReport?.revision, ...this.standing, ...fields,
    }));
    for (const run of this.grant?.jobs.takeStarts() ?? []) this.runs.set(run.job.description.name, run);
  }

  /** @param {string[]} names */
  start(...names) {
    this.respond({}, names);
  }

  /** @param {object} fields of the next response, and of the following ones */
  order(fields) {
    this.standing = fields;
    this.respond();
  }

  /**
   * @param {string} name
   * @param {string} [errorType]
   */
  end(name, errorType) {
    this.grant.jobs.ended(this.now, /** @type {Run} */ (this.runs.get(name)), errorType);
  }

  /** @param {string} name */
  stopReasonOf(name) {
    return this.grant.jobs.stopReason(this.now, /** @type {Run} */ (this.runs.get(name)));
  }

  get workMustStop() {
    this.machine.expire(this.now);
    return this.grant.mustStop(this.now);
  }

  stopWork() {
    assert(this.workMustStop);
    this.machine.stopped(this.now, this.grant);
  }

  get lastRun() {
    return /** @type {{ incident?: string } | undefined} */ (this.request?.body.planJobs?.jobs[0].lastRun);
  }
}

test('the jobs are described until the cluster has stored them, and again after a change', (t) => {
  const primary = new Primary(t, ['a']);
  assert.equal(primary.awaitRequest().body.jobReport?.jobs, undefined);
  primary.respond({ jobReportRevision: '0' });
  assert.equal(primary.awaitRequest().body.jobReport?.jobs?.length, 1);
  primary.machine.schedule(primary.now, 'b', 5_000, () => {}, {});
  assert.deepEqual([primary.request?.body.jobReport?.jobs?.length, primary.request?.wait], [2, 0]);
  primary.respond();
  assert.deepEqual(primary.asked, ['b']);
});

test('a due job ends the long poll, which opens again after the answer', (t) => {
  const primary = new Primary(t, ['a']);
  primary.respond();
  assert(primary.awaitRequest().wait > 0 && primary.now <= 50);
  assert.equal(primary.grant.jobs.nextDeadline(primary.now), 10_000);
  primary.now = 9_999;
  assert.deepEqual(primary.asked, []);
  primary.now = 10_000;
  assert.deepEqual([primary.asked, primary.request?.wait], [['a'], 0]);
  primary.start('a');
  assert(primary.awaitRequest().wait > 0 && primary.now <= 10_050);
  primary.now = 12_000;
  primary.end('a', 'RangeError');
  const due = '2027-03-01T00:00:10.000Z';
  assert.deepEqual(primary.lastRun, { due, durationMs: 2_000, incident: 'JOB_INCIDENT_KIND_FAILED', errorType: 'RangeError' });
});

test('an idle instance with 100 jobs checks in as often as one without', (t) => {
  const [without, withJobs] = [0, 100].map((count) => {
    const names = Array.from({ length: count }, (_, number) => `job-${number}`), primary = new Primary(t, names);
    if (count) primary.respond({ jobPlan: { jobs: names.map((name) => ({ name, next: '2027-03-02T00:00:00Z' })) } });
    let requests = 0;
    for (; primary.now < HOUR; requests++) {
      const { wait } = primary.awaitRequest();
      primary.now += wait;
      primary.respond({ nextCheckInMs: 30_000 - wait });
    }
    return requests;
  });
  assert(withJobs <= without + 1, `${withJobs} and ${without}`);
});

test('a jump of the wall clock and a request of an operator are followed at once', (t) => {
  const primary = new Primary(t, ['a']);
  primary.respond();
  for (const jump of [HOUR, -HOUR]) {
    primary.wallOffset += jump;
    assert.deepEqual(primary.asked, ['a']);
    primary.respond();
  }
  primary.order({ jobRequests: { revision: '12' } });
  assert.deepEqual(primary.asked, ['a']);
  primary.respond();
  assert.deepEqual(primary.asked, []);
});

test('a question has at most 100 jobs, and those without an answer follow at once', (t) => {
  const primary = new Primary(t, Array.from({ length: 101 }, (_, number) => `job-${number}`));
  assert.equal(primary.asked.length, 100);
  primary.respond({ jobPlan: { jobs: [{ name: 'job-0' }] } });
  assert.deepEqual([primary.asked[0], primary.asked.at(-1), primary.now], ['job-1', 'job-100', 0]);
});

test('a problem is logged once, and the question is repeated after a second', (t) => {
  const primary = new Primary(t, ['a']);
  for (const time of [1_000, 2_000]) {
    primary.respond({ jobPlan: { problem: 'the cluster is full' } });
    primary.now = time - 1;
    assert.deepEqual(primary.asked, []);
    primary.now = time;
    assert.deepEqual(primary.asked, ['a']);
  }
  assert.deepEqual(primary.warnings, ['p/a: no job can start or end: the cluster is full']);
});

test('after a lost answer the lease is renewed, and a start is run even at a shutdown', (t) => {
  const primary = new Primary(t, ['a']);
  primary.machine.failed(0, primary.request, new Error('timeout'));
  primary.machine.leave(0);
  primary.stopWork();
  assert.deepEqual([primary.awaitRequest().body.holdingEpoch, primary.asked], ['7', []]);
  primary.respond();
  primary.now += 1_000;
  assert.deepEqual(primary.asked, ['a (start none)']);
  primary.start('a');
  assert.deepEqual([primary.stopReasonOf('a'), primary.releases], [null, false]);
});

test('writes of checkpoints and questions take turns', (t) => {
  const primary = new Primary(t, ['a']), kinds = [];
  for (const offset of ['1', '2']) primary.machine.write(0, newWrite(7, { offset }, () => {}));
  for (let turn = 0; turn < 4; turn++) {
    const { planJobs, checkpointWrite } = primary.awaitRequest().body;
    kinds.push([planJobs && 'question', checkpointWrite && 'write'].join(''));
    primary.respond({ checkpointWrite: { outcome: 'CHECKPOINT_OUTCOME_CONFIRMED' } }, ['a']);
    if (planJobs) primary.end('a');
  }
  assert.deepEqual(kinds, ['question', 'write', 'question', 'write']);
});

test('an idle primary hands over at once', (t) => {
  const primary = new Primary(t, ['a']);
  primary.respond();
  primary.order(DRAINING);
  primary.stopWork();
  assert(primary.releases);
});

test('a move waits for the runs in progress while all else continues, and then for the rest', (t) => {
  const primary = new Primary(t, ['long', 'short']);
  primary.start('long');
  primary.order(DRAINING);
  assert.deepEqual([primary.awaitRequest().body.work?.awaitedJob, primary.request?.wait], ['long', 0]);
  primary.respond();
  primary.now = 10_000;
  primary.start('short');
  assert.deepEqual([primary.workMustStop, primary.stopReasonOf('long'), primary.stopReasonOf('short')], [false, null, null]);

  primary.end('long');
  primary.stopWork();
  assert.deepEqual([primary.asked, primary.request?.body.work?.awaitedJob], [['long (start none)'], 'short']);
  primary.respond();
  primary.now = 21_000;
  assert.deepEqual([primary.asked, primary.releases], [[], false]);
  primary.end('short');
  assert.deepEqual([primary.asked, primary.releases], [['short (start none)'], false]);
  primary.respond();
  assert(primary.releases);
});

test('after a cancelled move, jobs and work continue', (t) => {
  const primary = new Primary(t, ['first', 'second']);
  primary.start('first');
  primary.order(DRAINING);
  primary.respond();
  primary.now = 10_000;
  primary.start('second');
  primary.end('first');
  primary.stopWork();
  primary.respond();
  primary.now = 20_000;
  primary.order({});
  assert.deepEqual([primary.workMustStop, primary.grant.returned, primary.asked], [false, false, ['first']]);
});

test('a primary that gives way holds no run back, and stops in a quiet moment', (t) => {
  const primary = new Primary(t, ['a', 'b']);
  primary.start('a');
  primary.order({ ...DRAINING, jobRequests: { givesWay: true } });
  primary.respond();
  primary.now = 10_000;
  primary.start('b');
  primary.end('a');
  assert.deepEqual([primary.workMustStop, primary.asked], [false, ['a']]);
  primary.respond();
  primary.end('b');
  assert.deepEqual([primary.workMustStop, primary.asked], [true, ['b (start none)']]);
});

test('a hold keeps runs back until it has passed, and lets the work continue', (t) => {
  const primary = new Primary(t, ['a']);
  primary.respond({ jobRequests: { holdForMs: '12000' } });
  primary.now = 11_999;
  assert.deepEqual([primary.asked, primary.workMustStop], [[], false]);
  primary.now = 12_000;
  assert.deepEqual(primary.asked, ['a']);
});

for (const [reason, interrupt] of /** @type {[string, (primary: Primary) => unknown][]} */ ([
  ['TIMED_OUT', (primary) => (primary.now = 5_000)],
  ['STOPPED', (primary) => primary.respond({ jobRequests: { stops: [{ job: 'a', due: '2027-03-01T00:00:00Z' }] } })],
  ['INTERRUPTED', (primary) => primary.order({ ...DRAINING, jobRequests: { runsAtStop: 'RUNS_AT_STOP_INTERRUPT' } })],
])) {
  for (const errorType of [undefined, 'DOMException']) {
    test(`a run that is ${reason} is reported so, and ${errorType ? 'its error lets the lease expire' : 'may hand over'}`, (t) => {
      const primary = new Primary(t, ['a'], { timeLimitMs: 5_000 });
      primary.start('a');
      primary.respond({ jobRequests: { stops: [{ job: 'a', due: '2027-02-28T00:00:00Z' }] } });
      assert.equal(primary.stopReasonOf('a'), null);
      interrupt(primary);
      assert.equal(primary.stopReasonOf('a'), reason);
      primary.end('a', errorType);
      const ended = primary.now;
      assert.equal(primary.lastRun?.incident, `JOB_INCIDENT_KIND_${reason}`);
      primary.order(DRAINING);
      primary.stopWork();
      if (errorType) {
        primary.now = ended + VALID - 1;
        assert.equal(primary.request, null);
        primary.now++;
      }
      assert(primary.releases);
    });
  }
}

test('the end of the lease interrupts a run, and the next primary reports it', (t) => {
  const primary = new Primary(t, ['a']);
  primary.start('a');
  primary.now = VALID;
  primary.stopWork();
  assert.deepEqual([primary.stopReasonOf('a'), primary.request], ['LEASE_ENDED', null]);
  primary.end('a', 'DOMException');
  assert.deepEqual([primary.releases, primary.asked], [true, []]);
});

test('a shutdown renews the lease for as long as a run needs, and starts no other', (t) => {
  const primary = new Primary(t, ['a', 'b']);
  primary.start('a');
  primary.machine.leave(0);
  primary.stopWork();
  while (primary.now < HOUR) {
    const { wait } = primary.awaitRequest();
    assert.deepEqual([primary.asked, primary.releases, primary.stopReasonOf('a')], [[], false, null]);
    primary.now += wait;
    primary.respond();
  }
  primary.end('a');
  assert.deepEqual([primary.asked, primary.lastRun?.incident], [['a (start none)'], undefined]);
  primary.respond();
  assert(primary.request?.leaves);
});

test('a shutdown gives up the report of an end after 20 s', (t) => {
  const primary = new Primary(t, ['a']);
  primary.start('a');
  primary.machine.leave(0);
  primary.stopWork();
  primary.end('a');
  assert(!primary.releases);
  primary.now = 20_000;
  assert(primary.releases);
  assert.match(primary.warnings.join(), /count as interrupted: a/);
});

test('three failures in a row are reported until a run succeeds', (t) => {
  const primary = new Primary(t, ['a']);
  const reports = ['TypeError', 'TypeError', undefined, 'TypeError', 'TypeError', 'RangeError', undefined].map((errorType) => {
    primary.start('a');
    primary.end('a', errorType);
    return primary.request?.body.work?.failingParts ?? [];
  });
  assert.deepEqual(reports, [[], [], [], [], [], [{ job: 'a', reason: 'RangeError' }], []]);
});

test('a rejected job ends the membership, after the run of another one', (t) => {
  const primary = new Primary(t, ['a']), message = 'job_report.jobs[b] must be a valid job';
  primary.start('a');
  primary.machine.schedule(0, 'b', 'at noon', () => {}, {});
  primary.machine.answered(0, primary.request, 400, '', JSON.stringify({ message }));
  primary.stopWork();
  primary.end('a');
  assert.deepEqual([primary.asked, primary.request?.body.jobReport?.jobs], [['a (start none)'], undefined]);
  primary.respond();
  primary.respond();
  assert.deepEqual([primary.machine.over, primary.machine.failure], ['rejected', message]);
});

test('an epoch below the highest is refused, and logged once', (t) => {
  const primary = new Primary(t, []);
  primary.respond({ role: 'ROLE_STANDBY', epoch: '0' });
  primary.stopWork();
  for (const epoch of ['1', '2']) primary.respond({ epoch });
  assert.equal(primary.machine.grant, null);
  assert.match(primary.warnings.join('\n'), /^p\/a: starts no work in epoch 1, because it has had epoch 7 already.*$/);
});

/**
 * Lets the work leave a process behind.
 *
 * @param {Primary} primary
 */
function leaveProcess(primary) {
  const children = { mayRun: true, names: ['process 9 (sleep)'] };
  Object.assign(primary.grant, { workChildren: children });
  return () => Object.assign(children, { mayRun: false, names: [] });
}

for (const ends of [false, true]) {
  test(`a shutdown waits 10 s after the last run for a process that ${ends ? 'ends, and releases' : 'stays, and releases nothing'}`, (t) => {
    const primary = new Primary(t, ['a']), endProcess = leaveProcess(primary);
    primary.start('a');
    primary.machine.leave(primary.now);
    primary.stopWork();
    primary.now += 30_000;
    primary.end('a');
    primary.respond();
    primary.now += 9_999;
    assert.deepEqual([primary.releases, primary.machine.over], [false, '']);
    if (ends) endProcess();
    primary.now += 1;
    assert.deepEqual([primary.releases, primary.machine.over], ends ? [true, ''] : [false, 'left']);
    assert.equal(primary.warnings.includes('p/a: stops waiting for process 9 (sleep)'), !ends);
  });
}

test('a process that stays does not prevent the term after a lost lease', (t) => {
  const primary = new Primary(t, []);
  leaveProcess(primary);
  primary.now += VALID;
  primary.stopWork();
  assert.equal(primary.request, null);
  primary.now += 10_000;
  assert(primary.releases);
});

test('the cluster learns which process delays a move, and then the work', (t) => {
  const primary = new Primary(t, []), endProcess = leaveProcess(primary);
  primary.order(DRAINING);
  primary.stopWork();
  primary.now += 60_000;
  assert.deepEqual([primary.releases, primary.request?.body.work?.awaitedJob], [false, 'process 9 (sleep)']);
  primary.order({});
  assert.deepEqual(primary.awaitRequest().body.work?.failingParts, [{ member: 'work', reason: 'waits for process 9 (sleep)' }]);
  assert(primary.workMustStop);
  endProcess();
  assert(!primary.workMustStop);
});
