// The cases of clients/conformance, which every client of Coordinator must pass.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { newWrite } from '../lib/checkpoints.js';
import { leaseClock } from '../lib/clock.js';
import { shortened, spreadPriority } from '../lib/limits.js';
import { ProcessWatch } from '../lib/process.js';
import { ConnectionClosedError, MembershipStateMachine } from '../lib/state-machine.js';

const table = JSON.parse(readFileSync(new URL('../../conformance/cases.json', import.meta.url)));
const nodes = ['http://n1', 'http://n2', 'http://n3'];

/** One case: the client with scripted nodes and clocks. Times are in milliseconds. */
class Run {
  monotonic = 1_000_000;
  uptime = 5_000_000;
  clock = leaseClock(() => this.monotonic, () => this.uptime);
  sent = [];
  expected = 0; // number of requests that the case has named
  grants = new Set();
  written = [];
  warnings = [];

  constructor(progressDeadline, leaseTtl, supersedes, endsWithProcess) {
    const attributes = leaseTtl ? { leaseTtlMs: String(leaseTtl * 1000) } : {};
    const logger = { info() {}, warn: (line) => this.warnings.push(line) };
    const endpoints = endsWithProcess ? ['unix:/run/agent/http.sock'] : nodes;
    this.machine = new MembershipStateMachine('billing', 'billing-1', endpoints, 5n, attributes, logger, progressDeadline);
    this.machine.supersedes = supersedes;
    if (endsWithProcess) this.machine.processWatch = new ProcessWatch('billing', { pid: 7, startTicks: '123', firstMountId: 45 }, logger);
    this.poll();
  }

  poll() {
    const now = this.clock(), waiting = this.machine.inFlight;
    if (waiting && now >= waiting.sent + waiting.timeout) this.machine.failed(now, waiting, new Error('timeout'));
    const request = this.machine.nextRequest(now);
    if (request) {
      assert(!this.sent.length || Number(request.body.seq) > Number(this.sent.at(-1).body.seq), 'seq must rise');
      assert.equal(request.body.incarnation, '5');
      assert.match(request.body.unelectableReason ?? '', /^\P{Cs}{0,256}$/u, 'a node rejects the reason');
      this.sent.push(request);
    }
    if (this.machine.grant) this.grants.add(this.machine.grant);
  }

  advance(millis, untilRequest = false) {
    const end = this.monotonic + millis;
    this.poll();
    while (this.monotonic < end && !(untilRequest && this.sent.length > this.expected)) {
      const waiting = this.machine.inFlight;
      const wake = (waiting ? waiting.sent + waiting.timeout : this.machine.due) - this.clock();
      const left = end - this.monotonic;
      // A machine that is due and sends nothing waits for its application.
      const step = wake <= 0 || wake > left ? left : wake + 0.001;
      this.monotonic += step;
      this.uptime += step;
      this.poll();
    }
  }

  outcome(step, request) {
    const now = this.clock();
    if (step.firstFails && request.node === this.sent[0].node) {
      this.machine.failed(now, request, new Error('connection refused'));
      assert.equal(this.machine.failure, null);
    } else if (step.respond) {
      const body = { ...table.response, seq: request.body.seq, ...step.respond };
      this.machine.answered(now, request, 200, '', JSON.stringify(body));
    } else if (step.body) {
      this.machine.answered(now, request, 200, '', step.body);
    } else if (step.status) {
      this.machine.answered(now, request, step.status, step.retryAfter ?? '', step.error ?? '');
    } else {
      this.machine.failed(now, request, step.fail === 'closed' ? new ConnectionClosedError() : new Error(step.fail));
    }
    this.poll();
  }

  works() {
    const working = [...this.grants].filter((grant) => !grant.mustStop(this.clock()));
    assert(working.length <= 1, 'two epochs at once');
    return working[0]?.epoch ?? 0;
  }

  check(step) {
    if (step.only === 'stream') return;
    if (step.request) {
      this.advance((step.within ?? 0.1) * 1000, true);
      const request = this.sent[this.expected++];
      assert(request, 'no request');
      for (const [name, value] of Object.entries(step.request)) {
        if (name === 'node') assert.equal(request.node === this.sent[0].node, value === 'same');
        else if (name === 'wait') assert(value[0] * 1000 <= request.wait && request.wait <= value[1] * 1000, request.path);
        else if (name === 'reasonBegins') assert.equal(request.body.unelectableReason.slice(0, value.length), value);
        else if (name === 'lacks') assert(!JSON.stringify(request.body).includes(value), value);
        else if (name === 'failedEpoch') assert.equal(request.body.work.failure.epoch, value);
        else if (name === 'leave') assert.equal(request.leaves, Boolean(value));
        else assert.deepEqual(request.body[name] ?? null, value, name);
      }
    } else if (step.atMost) {
      const end = this.monotonic + step.for * 1000, before = this.sent.length;
      while (this.monotonic < end) {
        this.expected = this.sent.length;
        assert(this.expected - before <= step.atMost, 'too many requests');
        this.outcome(step, this.sent.at(-1));
        this.advance(end - this.monotonic, true);
      }
      this.expected = this.sent.length;
    } else if (step.respond || step.body || step.status || step.fail) {
      this.outcome(step, this.sent.at(step.to ? step.to - 1 : -1));
    } else if ('works' in step) {
      assert.equal(this.works(), step.works);
    } else if (step.hold) {
      this.advance(this.sent.at(-1).wait);
    } else if ('unelectable' in step) {
      this.machine.setUnelectable(this.clock(), step.unelectable && shortened(step.unelectable));
    } else if (step.stops) {
      assert.equal([...this.grants][0].stopReason(this.clock()), step.stops);
    } else if ('unwatched' in step) {
      assert.equal(this.warnings.filter((line) => line.includes('no agent watches')).length, step.unwatched);
    } else if (step.update) {
      this.machine.update(this.clock(), step.update);
    } else if (step.progress) {
      this.machine.grant.progress(this.clock());
    } else if (step.write) {
      const place = this.written.push('PENDING') - 1, [{ epoch }] = this.grants;
      this.machine.write(this.clock(), newWrite(epoch, step.write, (error) => {
        this.written[place] = error?.reason ?? 'CONFIRMED';
      }));
      this.poll();
    } else if (step.written) {
      assert.deepEqual(this.written, step.written);
    } else if (step.notices) {
      assert.equal(this.warnings.filter((line) => /stated lease|are not stored/.test(line)).length, step.notices);
    } else if (step.shows) {
      const { role, reason, failure, primary } = this.machine.status(this.clock());
      const signedToken = this.machine.grant?.signedToken;
      const shown = { role, reason, fails: failure !== null, primary: primary?.address ?? null, signedToken };
      const { values: checkpoints, mayBeOld } = this.machine.grant?.checkpoints ?? {};
      Object.assign(shown, { checkpoints, mayBeOld });
      assert.deepEqual(shown, { ...shown, ...step.shows });
    } else if (step.pass) {
      this.advance(step.pass * 1000);
      this.expected = this.sent.length;
    } else if (step.silent) {
      this.advance(step.silent * 1000);
      assert.equal(this.sent.length, this.expected, 'requests');
    } else if (step.suspend || step.setUptime) {
      this.uptime += (step.suspend ?? step.setUptime) * 1000;
    } else if (step.stopped) {
      this.machine.stopped(this.clock(), this.machine.grant, step.failure ? { error: new Error(step.failure) } : null);
    } else if (step.leave) {
      this.machine.leave(this.clock());
    } else {
      assert.equal(this.machine.over, step.over);
    }
  }
}

test('spread', () => {
  for (const { pool, instance, priority, sent } of table.spread) assert.equal(spreadPriority(pool, instance, priority), sent);
});

for (const { name, steps, leaseTtl, supersedes = [], endsWithProcess, progressDeadline = Infinity } of table.cases) {
  test(name, (t) => {
    let seed = 20_000_003;
    t.mock.method(Math, 'random', () => (seed = seed * 48_271 % 2_147_483_647) / 2_147_483_647);
    const run = new Run(progressDeadline * 1000, leaseTtl, supersedes, endsWithProcess);
    steps.forEach((step, number) => {
      try {
        run.check(step);
      } catch (error) {
        error.message = `step ${number + 1}, ${JSON.stringify(step)}: ${error.message}`;
        throw error;
      }
    });
  });
}
