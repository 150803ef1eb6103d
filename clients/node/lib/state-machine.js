// State machine of one membership, without clock, timers or network. Times are in milliseconds of the lease clock.
//
// It follows the rules in docs/reference/client-rules.md; clients/conformance tests them.

'use strict';

const { tooLate } = require('./checkpoints.js');
const { isSocket } = require('./endpoints.js');
const { checkpointsOf, Grant } = require('./grant.js');
const { JobList } = require('./job-list.js');
const { shortened, textOf, typeOf } = require('./limits.js');
const { Patience } = require('./patience.js');

const MAX_TIMEOUT = 20_000; // for a request; a node may delay its response for most of it, until something changes
const MAX_LEASE = 86_400_000;
const MIN_PAUSE = 50, MAX_PAUSE = 5_000; // between attempts while no node responds
const START_ATTEMPTS = 21; // with pauses below a second, so that the wait for the role misses no node that starts in time
const MAX_RETRY_AFTER = 30_000;
const STANDBY_PAUSE = 1_000; // between two long polls that a node doesn't hold
const MAX_HASTY = 3; // such long polls in a row need no pause
const LEAVE_PATIENCE = 5_000; // enough for the nodes to elect a leader
const LEAVE_TIMEOUT = 2_000; // for one node, if there are others to try
const AGENT_PAUSE = 250; // between attempts while the socket of an agent is closed
const TRANSIENT = [408, 429, 500, 502, 503, 504];
const MIN_WAIT = 100, MAX_WAIT = 16_000; // of a long poll
const SHORT_WAITS = 3_600_000; // how long polls stay shorter after a proxy has ended one
// Work that returns earlier needs a rest; work that lasts longer resets the rests.
const QUICK_WORK = 1_000, STEADY_WORK = 60_000;
const MIN_RETURN = 120_000, MAX_RETURN = 600_000; // until the first node is tried again
const RETURN_TIMEOUT = 2_000;
const MAX_REST = 15_000;
const ACCEPTED = ['ROLE_PRIMARY', 'ROLE_DRAINING', 'ROLE_STANDBY', 'ROLE_UNELECTABLE'];
const MAX_NOTICES = 100;

/** A connection that had served earlier requests was closed without a response, as proxies do. */
class ConnectionClosedError extends Error {}

/**
 * Decides what to send and whether this instance is primary. One request is under way at a time.
 *
 * Call nextRequest() when `due`, and report what became of each request. Report the end of the work with stopped().
 */
class MembershipStateMachine {
  grant = null; // kept until its work and jobs have stopped and its writes have ended
  inFlight = null; // replaced when a later report voids its response
  due = 0;
  over = ''; // 'left', 'superseded' or 'rejected'
  failure = null; // of the latest check-in
  registered = false; // whether the cluster has accepted this run
  /** @type {string[]} */
  supersedes = []; // earlier runs that are certainly dead; set before the first request
  /** @type {import('./process.js').ProcessWatch | null} */
  processWatch = null;
  jobList = new JobList();
  hasRivals = true; // false without a cluster, where no lease needs to expire
  /** @type {{ epoch: string, reason: string } | null} */
  #workFailure = null; // for a leave, until a node has confirmed the release
  #seq = 0;
  #nonce = null;
  #challenges = 0;
  #known = false; // whether it is known that no lease is held
  #released = 0; // epoch that was given up, until a node has confirmed it
  #highest = 0; // highest epoch that has been held
  #warnedOfRegression = false; // since the highest epoch
  #silentUntil = 0; // while a lease that must not be released expires
  #rejection = null; // of a job that was scheduled after the first response
  #askedLast = false; // questions about jobs and writes of checkpoints take turns
  #failures = 0;
  #leaving = false;
  #superseded = false;
  #notices = new Set(); // that were logged
  #clusterIsFull = false;
  #givesUp = Infinity; // when leaving
  #role = ''; // last logged role
  #logged = new Set(); // failures logged since the last response
  #response = null; // the latest one
  #prompt = false; // whether the next response must not be delayed
  #renewBy = 0; // when the next renewal must be confirmed
  #interval = 0; // between check-ins, by the latest response
  #maxWait = MAX_WAIT;
  #shortUntil = 0;
  #cuts = 0; // long polls in a row that ended early without a response
  #hasty = 0; // long polls in a row whose response came at once, without news
  #listenAt = 0; // when the next long poll begins
  #unelectable = null; // reason of the application
  #unfit = null; // reason of this client: the work has stalled, failed or returned at once
  #fitAt = Infinity;
  #rests = 0; // in a row
  #first; // node that was chosen at random
  #returnAt = Infinity; // when to try it again
  #returning = false; // whether the next request may do that
  #name; #path; #nodes; #identity; #attributes; #logger; #progressDeadline; #patience;

  constructor(pool, instance, nodes, incarnation, attributes, logger, progressDeadline = Infinity, nearNodes = []) {
    this.#progressDeadline = progressDeadline;
    this.#name = `${pool}/${instance}`;
    this.#path = `/v1/pools/${encodeURIComponent(pool)}/instances/${encodeURIComponent(instance)}`;
    // Not all instances begin at the first one.
    this.#nodes = nodes.map((node) => [Math.random(), node]).sort(([a], [b]) => a - b).map(([, node]) => node);
    this.#nodes.sort((a, b) => nearNodes.includes(b) - nearNodes.includes(a));
    this.#nodes.sort((a, b) => isSocket(b) - isSocket(a)); // only an agent can watch the process
    this.#first = this.#nodes[0];
    this.#identity = { incarnation: String(incarnation) };
    this.#patience = new Patience(Number(attributes.leaseTtlMs ?? 0));
    this.#attributes = attributes;
    this.#logger = logger;
  }

  /** Returns the request that is due, if any. Only writes are sent between the end of a lease and that of its work. */
  nextRequest(now) {
    this.expire(now);
    const grant = this.grant;
    if (this.over || this.inFlight || now < this.due || (grant && now >= grant.end && !grant.writes.length)) return null;
    if (!grant && now < this.#silentUntil) return null;
    this.#seq++; // for every attempt, also a retry
    const body = { ...this.#identity, seq: String(this.#seq) };
    const leaves = this.#leaving && !grant;
    let verb = leaves ? ':leave' : ':checkIn', timeout = MAX_TIMEOUT, wait = 0;
    if (leaves) timeout = this.#nodes.length > 1 ? LEAVE_TIMEOUT : LEAVE_PATIENCE;
    const asks = grant && !grant.stopped && grant.jobs.hasQuestion(now)
      && (!grant.writes.length || (!this.#askedLast && !grant.writes.awaitsResult));
    const prompt = this.#prompt || leaves || asks || grant?.writes.length;
    const returns = this.#returning && !prompt && !this.#leaving, node = returns ? this.#first : this.#nodes[0];
    if (returns) timeout = Math.min(RETURN_TIMEOUT, Math.floor(this.#interval / 4));
    if (leaves) {
      this.#givesUp = Math.min(this.#givesUp, now + LEAVE_PATIENCE);
      if (this.#workFailure) body.work = { failure: this.#workFailure };
    } else {
      Object.assign(body, this.#attributes);
      if (this.#reason !== null) Object.assign(body, { electable: false, unelectableReason: this.#reason });
      if (this.#nonce !== null) body.nonce = this.#nonce;
      if (this.supersedes.length && !this.registered) body.supersedes = this.supersedes;
      this.processWatch?.attachTo(body, node);
      this.jobList.attachTo(body);
      if (grant) {
        body.holdingEpoch = String(grant.epoch);
        body.work = grant.jobs.workReport;
        if (asks) body.planJobs = grant.jobs.ask(now);
        else grant.writes.attachTo(body);
        this.#askedLast = asks;
        timeout = Math.min(timeout, (grant.writesEnd - now) / 2); // leaves time to try another node
      } else if (this.#released) {
        Object.assign(body, { holdingEpoch: String(this.#released), release: true });
      } else if (this.#known) {
        body.holdingEpoch = '0';
      }
      const longPoll = Boolean(body.holdingEpoch && !prompt && !returns && (!grant || grant.awaitsNews));
      timeout = Math.min(timeout, this.#patience.timeout(longPoll, this.#failures));
      if (longPoll) {
        // A delayed renewal counts only when its response arrives. So no wait outlasts the interval.
        wait = Math.ceil(Math.min(this.#maxWait, timeout * 0.8, (grant ? this.#renewBy : this.#fitAt) - now));
        if (wait >= MIN_WAIT) verb += `?wait=${wait}ms`;
        else wait = 0;
      }
    }
    this.#prompt = this.#returning = false;
    timeout = Math.max(timeout, MIN_PAUSE);
    this.inFlight = { node, path: this.#path + verb, body, leaves, sent: now, timeout, wait };
    return this.inFlight;
  }

  /** A node has responded. */
  answered(now, request, status, retryAfter, text) {
    if (request !== this.inFlight) return;
    if (request.leaves && !TRANSIENT.includes(status)) { // also if it is rejected
      this.#left();
    } else if (status === 400 && this.#response && !this.#rejection && text.includes('job_report.jobs[')) {
      this.#rejection = message(text);
      this.#logger.warn(`${this.#name}: the cluster can never accept a job: ${this.#rejection}`);
      this.jobList.dropUnaccepted();
      this.#repeat(now);
      this.leave(now);
    } else if (status === 400 && request.body.checkpointWrite && text.includes('"STALE_SEQUENCE"')) {
      // A proxy may have sent the request twice, and the first copy was applied.
      this.#retry(now, `${status}: ${message(text)}`, status, 0);
    } else if (request.body.checkpointWrite && (status === 401 || status === 403)) {
      this.grant?.writes.denied(`${status}: ${message(text)}`);
      this.#repeat(now);
    } else if (request.body.checkpointWrite && status !== 200 && status < 500 && !TRANSIENT.includes(status)) {
      this.grant?.writes.rejected(`${status}: ${message(text)}`);
      this.#repeat(now);
    } else if (status === 400 && !this.#response && text.includes('"INVALID_FIELD"')) {
      this.over = 'rejected';
      this.inFlight = null;
      this.failure = message(text);
      this.#logger.warn(`${this.#name}: the cluster can never accept this instance: ${this.failure}`);
    } else if ((status === 502 || status === 504) && this.#shortensWaits(now, request, status === 504)) {
      this.#repeat(now);
    } else if (status !== 200) {
      const delay = /^\d+$/.test(retryAfter) ? retryAfter * 1000 : 0;
      // Other errors need a correction by the operator.
      this.#retry(now, `${status}: ${message(text)}`, status, TRANSIENT.includes(status) ? delay : 5_000);
    } else {
      let response;
      try {
        response = parse(text);
        if (response.seq !== request.body.seq) throw new Error('it belongs to another check-in');
      } catch (failed) {
        this.#retry(now, `unusable response: ${failed.message}`, 'unusable', 0);
        return;
      }
      this.#apply(now, request, response);
    }
  }

  /** There was no response. */
  failed(now, request, error) {
    if (request !== this.inFlight) return;
    if (this.#shortensWaits(now, request, false)) {
      this.#repeat(now);
    } else if (!(error instanceof ConnectionClosedError)) {
      this.#retry(now, error.message || error.code, error.code ?? error.name, 0);
      if (request.leaves && !this.#response && this.#failures >= this.#nodes.length) this.#left(); // nothing to leave
    } else if (now - request.sent < 1_000) { // while it was idle
      this.#repeat(now, this.#prompt || !request.wait);
    } else { // the node may have failed, for all of its clients
      this.#repeat(now + this.#spread(now));
    }
    // A restarted agent watches this process only after its next check-in. An attempt costs the cluster nothing.
    if (isSocket(request.node) && isSocket(this.#nodes[0])) this.due = Math.min(this.due, now + AGENT_PAUSE);
  }

  /**
   * The work of this grant has stopped. Gives up the lease if nothing else has asked it to stop.
   *
   * @param {{ error: unknown } | null} failure
   */
  stopped(now, grant, failure = null, began = true) {
    this.expire(now);
    if (grant.returned) return;
    const asked = grant.mustStop(now);
    grant.workReturned(now);
    if (asked && failure) grant.distrust(now);
    if (began) this.#workEnded(now, grant, asked, failure);
    this.expire(now, grant);
  }

  /** Decides whether the work of this grant must stop or begin again, and whether the grant has ended. */
  #direct(now, grant) {
    const closes = this.#leaving || this.#reason !== null || grant.releases || now >= grant.end;
    grant.jobs.advance(now, closes);
    if (grant.jobs.stepsDown) grant.askToStop(now, 'STEP_DOWN');
    if (!grant.returned) return;
    if (!closes && !grant.jobs.stepsDown) {
      if (!grant.workChildren.mayRun) grant.resume(now);
    } else if (!grant.awaitsChildren(now, this.#leaving) && grant.jobs.allowsRelease(now)) {
      this.#giveUp(now, grant);
    }
  }

  #giveUp(now, grant) {
    grant.stopped = true;
    const unreported = grant.jobs.unreported.join(', ');
    if (unreported) this.#logger.warn(`${this.#name}: the end of these jobs isn't recorded, so they count as interrupted: ${unreported}`);
    if (grant.hasChildren) {
      this.#logger.warn(`${this.#name}: stops waiting for ${grant.leftovers.join(', ') || 'child processes'}`);
      grant.distrust(now);
    }
    if (grant !== this.grant) return;
    if (this.hasRivals && now < Math.min(grant.distrustedUntil, grant.writesEnd)) {
      this.#silentUntil = grant.distrustedUntil;
      this.#logger.warn(`${this.#name}: lets the lease of epoch ${grant.epoch} expire, because the work or a job hasn't `
        + 'stopped cleanly. What it has begun may still run');
    }
    if (this.#unfit && this.#fitAt === Infinity) this.#fitAt = now + 1_000; // it has stalled
    grant.end = Math.min(grant.end, now + LEAVE_PATIENCE); // for writes that still wait
    grant.replacedEnd = Math.min(grant.replacedEnd, now + LEAVE_PATIENCE);
  }

  /** Adds a job, or throws if it is invalid. */
  schedule(now, name, when, body, options) {
    this.jobList.add(name, when, body, options);
    if (this.#seq) this.#reportSoon(now);
  }

  /** Sends a write of checkpoints after the earlier ones, if its epoch is held. */
  write(now, write) {
    this.expire(now);
    const grant = this.grant;
    if (grant?.epoch !== write.epoch || grant.stopped || now >= grant.writesEnd) {
      write.end(tooLate(write, false));
      return;
    }
    grant.writes.add(write);
    if (grant.writes.length === 1) this.#reportSoon(now);
  }

  /** Changes these attributes. */
  update(now, attributes) {
    const changed = { ...this.#attributes, ...attributes };
    if (JSON.stringify(changed) === JSON.stringify(this.#attributes)) return;
    this.#attributes = changed;
    this.#reportSoon(now);
  }

  /** Asks the work to stop, and reports the reason. Null: the instance is electable again. */
  setUnelectable(now, reason) {
    if (reason === this.#unelectable) return;
    this.#unelectable = reason;
    if (reason !== null) this.grant?.askToStop(now, 'UNELECTABLE');
    this.#reportSoon(now);
    this.#logger.info(`${this.#name}: ${reason === null ? 'electable' : `unelectable: ${reason}`}`);
  }

  status(now) {
    const response = this.#response, holds = this.grant && now < this.grant.end;
    let role = response ? 'STANDBY' : 'UNKNOWN', primary = response?.primary ?? null;
    const ended = this.over || this.#superseded;
    if (ended) role = this.#superseded ? 'SUPERSEDED' : 'CLOSED';
    else if (holds) role = this.grant.mustStop(now) || this.grant.jobs.isDraining ? 'DRAINING' : 'PRIMARY';
    else if (response?.role === 'ROLE_UNELECTABLE') role = 'UNELECTABLE';
    if (ended || (primary?.epoch === this.#highest && !holds)) primary = null; // its own lease, which has ended
    return {
      role,
      reason: response?.role === `ROLE_${role}` ? response.reason.replace('ROLE_REASON_', '') : '',
      primary,
      nextInLine: response?.nextInLine ?? [],
      paused: response?.paused ?? false,
      failure: this.failure,
      unelectableReason: this.#reason,
    };
  }

  /** Asks the work to stop. Then the cluster is informed. */
  leave(now) {
    if (this.#leaving) return;
    this.#leaving = true;
    if (this.grant) this.grant.askToStop(now, 'CLOSED');
    else this.#sendNow(now);
  }

  #left() {
    if (this.#superseded) this.over = 'superseded';
    else this.over = this.#rejection ? 'rejected' : 'left';
    this.failure = this.#rejection ?? this.failure;
    this.inFlight = null;
  }

  #notice(text) {
    if (!text || this.#notices.has(text) || this.#notices.size >= MAX_NOTICES) return;
    this.#notices.add(text);
    this.#logger.warn(`${this.#name}: the stated lease is not used: ${text}`);
  }

  #sendNow(now) {
    this.inFlight = null; // its response is void from now on
    this.due = now;
    this.#failures = 0;
    this.#prompt = true;
  }

  /** Only a long poll is ended for a changed report. So frequent changes can't prevent all renewals. */
  #reportSoon(now) {
    this.#prompt = true;
    if (this.inFlight ? this.inFlight.wait : !this.#failures) this.#sendNow(now);
  }

  /** The node isn't at fault: the next request goes there too, and nothing is logged. */
  #repeat(due, prompt = true) {
    this.inFlight = null;
    this.due = due;
    this.#prompt = prompt;
  }

  /** Why this instance is unelectable, or null. */
  get #reason() {
    return this.#unelectable ?? this.#unfit;
  }

  /**
   * Applies the deadlines that have passed. Call it regularly, also while a request is under way.
   *
   * @param {InstanceType<typeof Grant> | null} earlier a grant that may still be stopping, although a later one has replaced it
   */
  expire(now, earlier = null) {
    const grant = this.grant;
    if (earlier && earlier !== grant && !earlier.stopped) this.#direct(now, earlier);
    if (grant && now >= grant.end && !grant.stop) {
      this.#logger.warn(`${this.#name}: the lease has ended`);
      grant.askToStop(now, 'LEASE_ENDED');
    }
    if (grant && now >= grant.stalls && now < grant.end && !this.#unfit) {
      grant.askToStop(now, 'NO_PROGRESS');
      this.#unfit = `the work has made no progress for ${this.#progressDeadline / 1000} s`;
      this.#reportSoon(now);
      this.#logger.warn(`${this.#name}: ${this.#unfit}, and must stop`);
    }
    if (grant && !grant.stopped) this.#direct(now, grant);
    if (grant && !grant.stopped && grant.jobs.hasQuestion(now)) {
      if (this.inFlight?.wait) this.#sendNow(now);
      else if (!this.#failures) this.due = Math.min(this.due, now);
    }
    if (grant && now >= grant.writesEnd) grant.writes.leaseEnded();
    if (grant?.stopped && !grant.writes.length) {
      this.#released = grant.releases ? grant.epoch : 0;
      this.grant = null;
      this.#known = true;
      this.#sendNow(now);
    }
    if (!this.grant && this.#leaving && now < this.#silentUntil) this.#left(); // a request to leave would release the lease
    if (now >= this.#fitAt && !this.#workFailure) {
      this.#unfit = null;
      this.#fitAt = Infinity;
      this.#prompt = true;
    }
    if (now >= this.#shortUntil) this.#maxWait = MAX_WAIT;
  }

  /** After work that fails or returns at once, the instance rests. Otherwise the lease would move all the time. */
  #workEnded(now, { epoch, begin, jobs }, asked, failure) {
    const lasted = now - begin;
    const how = failure ? 'has failed' : asked ? 'has stopped' : 'has ended';
    const end = `the work of epoch ${epoch} ${how} after ${(lasted / 1000).toFixed(1)} s`;
    let line = failure ? `${end}: ${textOf(failure.error) || 'an error'}` : end;
    const rests = !asked && (failure || lasted < QUICK_WORK);
    if (lasted >= STEADY_WORK || !(asked || rests)) this.#rests = 0;
    if (rests) {
      const rest = Math.min(MAX_REST, 1_000 * 2 ** this.#rests++);
      this.#unfit = shortened(failure ? `${end}: ${typeOf(failure.error)}` : end);
      this.#fitAt = now + rest;
      if (failure) this.#workFailure = { epoch: String(epoch), reason: this.#unfit };
      if (this.#rests > 1) line += `; unelectable for ${rest / 1000} s. The lease is held only while the work runs`;
    }
    if (jobs.running.size) line += '; its jobs still run';
    this.#logger[failure || (rests && this.#rests > 1) ? 'warn' : 'info'](`${this.#name}: ${line}`);
  }

  /** Halves the long polls if a proxy has ended this one. A node that fails looks the same, but only once. */
  #shortensWaits(now, { node, sent, wait, timeout }, certain) {
    const lasted = now - sent;
    if (wait <= 1_000 || lasted < 1_000 || lasted >= Math.min(wait + 1_000, timeout)) return false;
    if (++this.#cuts < 2 && !certain) return false;
    this.#maxWait = Math.max(1_000, wait / 2);
    this.#shortUntil = now + SHORT_WAITS;
    this.#cuts = 0;
    const [after, next] = [lasted, this.#maxWait].map((time) => Math.round(time / 1000));
    this.#logger.info(`${this.#name}: a request to ${node} was ended after ${after} s; long polls now last ${next} s`);
    return true;
  }

  /** Pause before a new connection, so that the clients of a failed node don't arrive at once. Primaries first. */
  #spread(now) {
    const unit = Math.min(1_000, this.#interval / 15);
    if (this.grant) return Math.random() * Math.max(0, Math.min(unit, (this.grant.end - now) / 8));
    return this.#leaving ? 0 : unit * (this.#released ? Math.random() : 1 + 4 * Math.random());
  }

  #end(now, reason = 'EPOCH_ENDED') {
    this.grant?.revoke(now, reason);
    if (this.grant && now >= this.grant.writesEnd) this.grant.writes.leaseEnded();
  }

  #apply(now, request, response) {
    this.expire(now);
    if (this.#logged.size) this.#logger.info(`${this.#name}: ${request.node} responds`);
    this.#logged.clear();
    if (response.role !== this.#role) {
      this.#logger.info(`${this.#name}: ${`${response.role} (${response.reason})`.replace(/ROLE_(REASON_)?/g, '')}`);
    }
    this.#role = response.role;
    this.inFlight = null;
    this.#failures = this.#released = 0;
    this.due = now + response.nextCheckIn;
    this.#patience.record(response.nextCheckIn, Math.min(request.wait, now - request.sent));
    const last = this.#response;
    const hasMoved = response.primary?.epoch !== last?.primary?.epoch;
    this.#planLongPoll(now, request, hasMoved || response.role !== last?.role || response.reason !== last?.reason);
    this.#response = response;
    this.failure = null;
    this.#interval = this.due - request.sent;
    if (request.wait && now - request.sent >= request.wait) this.#cuts = 0;
    const challenged = response.reason === 'ROLE_REASON_PROVE_INCARNATION';
    this.#nonce = challenged ? response.nonce : null;
    this.#challenges = challenged ? this.#challenges + 1 : 0;
    this.#notice(response.notice);
    // Only when it begins, because its numbers keep changing.
    if (response.budgetNotice && !this.#clusterIsFull) {
      this.#logger.warn(`${this.#name}: new labels, info or jobs are not stored: ${response.budgetNotice}`);
    }
    this.#clusterIsFull = Boolean(response.budgetNotice);
    if (!this.grant?.releases) this.#workFailure = null;
    this.jobList.answered(request.body.jobReport, response.jobReportRevision);
    if (!challenged && ACCEPTED.includes(response.role)) {
      this.registered = true;
      this.processWatch?.answered(request.node, response.processWatch);
    }
    this.grant?.writes.answered(response.epoch, response.writeOutcome, response.writeMessage, Boolean(response.checkpoints));
    switch (response.role) {
      case 'ROLE_SUPERSEDED':
        if (this.grant && response.reason === 'ROLE_REASON_REPLACED') {
          this.grant.replacedEnd = this.grant.writesEnd;
          this.grant.checkpoints = response.checkpoints ?? this.grant.checkpoints;
        }
        this.#end(now, 'SUPERSEDED');
        this.#superseded = true;
        this.leave(now); // so that the next run needn't wait for the end of this run's lease
        break;
      case 'ROLE_PRIMARY':
      case 'ROLE_DRAINING':
        this.#applyPrimary(now, request, response);
        break;
      case 'ROLE_STANDBY':
      case 'ROLE_UNELECTABLE':
        this.#end(now);
        this.#known ||= !challenged;
        if (this.#challenges === 1) {
          this.due = now; // proves at once that this run is alive
        } else if (!challenged) {
          this.due = hasMoved ? now : Math.min(this.due, this.#listenAt);
        }
        break;
      default: // A role of a later release grants nothing, and a lease that is held continues to its end.
    }
    this.#planReturn(now, request);
    if (this.#prompt || this.#returning) this.due = Math.min(this.due, now + MIN_PAUSE); // prompt: the report has changed
    if (this.grant ? this.grant.writes.length : this.#leaving) this.due = now;
    this.expire(now); // the release may have waited for this response
  }

  /** Only an open long poll lets the cluster reach this instance, so one follows each response. */
  #planLongPoll(now, request, hasNews) {
    if (!request.wait) {
      this.#listenAt = now + MIN_PAUSE; // saves a recall if another write follows
      return;
    }
    const wasHeld = now - request.sent >= Math.min(request.wait, STANDBY_PAUSE);
    this.#hasty = hasNews || wasHeld ? 0 : this.#hasty + 1;
    this.#listenAt = this.#hasty <= MAX_HASTY ? now : request.sent + STANDBY_PAUSE;
  }

  /** Tries the first node again after some minutes, so that a restarted node gets its share of the clients back. */
  #planReturn(now, request) {
    if (request.node === this.#first) {
      this.#nodes.push(...this.#nodes.splice(0, this.#nodes.indexOf(this.#first)));
      this.#returnAt = Infinity;
    } else if (this.#returnAt === Infinity || now >= this.#returnAt) {
      this.#returning = now >= this.#returnAt;
      this.#returnAt = now + (isSocket(this.#first) ? STANDBY_PAUSE : MIN_RETURN + Math.random() * (MAX_RETURN - MIN_RETURN));
    }
  }

  #applyPrimary(now, request, response) {
    const { role, epoch, valid, signedToken, checkpoints } = response;
    const draining = role === 'ROLE_DRAINING', end = request.sent + valid, grant = this.grant;
    if (grant?.epoch === epoch) {
      if (now < grant.end && !grant.stopped) {
        grant.end = Math.max(grant.end, end);
        grant.jobs.answered(now, request.body.planJobs, response);
        this.#direct(now, grant);
        // A cordoned primary is renewed only while it names a job.
        this.#prompt ||= Boolean(grant.jobs.workReport?.awaitedJob) && !request.body.work?.awaitedJob;
      }
    } else if (epoch <= this.#highest || draining || this.#leaving || this.#reason !== null) {
      // It has ended here, or ends before it begins.
      if (epoch > this.#highest) this.#end(now);
      if (epoch && epoch < this.#highest) this.#warnOfRegression(epoch);
      this.#known = true;
      this.#highest = Math.max(this.#highest, epoch);
      if (request.body.holdingEpoch !== '0') this.due = now;
    } else if (now < end) {
      this.#end(now); // the work of an older grant may still be stopping
      this.#highest = epoch;
      this.#warnedOfRegression = false;
      this.grant = new Grant(epoch, now, end, this.#progressDeadline, (line) => this.#logger.warn(`${this.#name}: ${line}`));
      this.grant.jobs.answered(now, undefined, response);
      if (!checkpoints) {
        this.grant.checkpoints = checkpointsOf({ mayBeOld: true });
        this.#logger.warn(`${this.#name}: the agent or node at ${request.node} has delivered no checkpoints. Upgrade it first`);
      }
    } else if (valid) {
      this.due = now + MIN_PAUSE; // the response came too late
    }
    if (this.grant?.epoch === epoch) {
      this.grant.validFor = Math.max(this.grant.validFor, valid);
      this.grant.signedToken = signedToken || this.grant.signedToken;
      this.grant.checkpoints = checkpoints ?? this.grant.checkpoints;
      this.#renewBy = this.due;
      const wait = Math.min(this.#maxWait, this.#interval / 2);
      // A long poll takes half an interval, so that the following one ends with the interval.
      if (wait >= MIN_WAIT && this.grant.awaitsNews) {
        this.due = Math.max(now, Math.min(this.due - wait, this.#listenAt));
        this.#renewBy = Math.min(this.#renewBy, this.due + wait);
      }
    }
  }

  #warnOfRegression(epoch) {
    if (this.#warnedOfRegression) return;
    this.#warnedOfRegression = true;
    this.#logger.warn(`${this.#name}: starts no work in epoch ${epoch}, because it has had epoch ${this.#highest} already. `
      + 'The cluster has probably been installed again without its data. Restore a backup, or restart this process and reset '
      + 'the epochs that your resources remember');
  }

  /** Selects the next node. */
  #retry(now, why, kind, delay) {
    const { leaves, node, sent, timeout } = this.inFlight;
    this.expire(now);
    if (node !== this.#nodes[0]) { // an extra check-in at the first node
      this.#repeat(now);
      return;
    }
    this.inFlight = null;
    this.#prompt = true;
    this.#nodes.push(this.#nodes.shift());
    this.#failures++;
    if (leaves) {
      // If no node can serve, they may be electing a leader.
      this.due = this.#failures < this.#nodes.length ? now : now + 250 + Math.random() * 250;
      if (now >= this.#givesUp) this.#left(); // a lease that the cluster still knows ends at its deadline
      return;
    }
    this.failure = `no check-in at ${node}: ${why}`;
    if (!this.#logged.has(`${node} ${kind}`)) {
      this.#logged.add(`${node} ${kind}`);
      this.#logger.warn(`${this.#name}: ${this.failure}`);
    }
    const doublings = !this.#response && this.#failures <= START_ATTEMPTS ? 4 : 10;
    let pause = Math.min(MAX_PAUSE, MIN_PAUSE * 2 ** Math.min(this.#failures, doublings)) * (0.5 + Math.random() / 2);
    // Timeouts are spread already.
    if (this.#failures === 1 && now < sent + timeout) pause = Math.max(pause, this.#spread(now));
    const left = this.grant ? this.grant.writesEnd - now : Infinity;
    this.due = now + Math.max(MIN_PAUSE / 2, Math.min(pause + Math.min(delay, MAX_RETRY_AFTER), left / 8));
  }
}

/** Reads the response to a check-in. Values out of range never grant a lease. */
function parse(text) {
  const body = JSON.parse(text);
  const number = (name) => {
    if (!/^-?\d+$/.test(body[name])) throw new Error(`no number in ${name}`);
    return Number(body[name]);
  };
  const epoch = number('epoch'), valid = number('leaseValidMs');
  number('nonce');
  const { instanceId: instance, epoch: held, address = '', labels = {} } = body.primary ?? {};
  return {
    role: String(body.role),
    reason: String(body.reason),
    seq: body.seq,
    nonce: body.nonce, // as text, because it has 64 bits
    epoch: epoch > 0 && epoch < 2 ** 53 ? epoch : 0,
    valid: valid >= 0 && valid <= MAX_LEASE ? valid : 0,
    nextCheckIn: Math.min(Math.max(number('nextCheckInMs'), MIN_PAUSE), 7_200_000),
    signedToken: String(body.signedFencingToken ?? ''),
    primary: instance ? { instance, epoch: Number(held), address, labels } : null,
    nextInLine: body.nextInLine ?? [],
    paused: Boolean(body.paused),
    checkpoints: body.checkpoints && checkpointsOf(body.checkpoints),
    writeOutcome: String(body.checkpointWrite?.outcome ?? '').replace('CHECKPOINT_OUTCOME_', ''),
    writeMessage: String(body.checkpointWrite?.message ?? ''),
    processWatch: body.processWatch,
    jobPlan: body.jobPlan,
    jobRequests: body.jobRequests,
    jobReportRevision: Number(body.jobReportRevision ?? 0),
    notice: String(body.leaseTtlNotice ?? ''),
    budgetNotice: String(body.budgetNotice ?? ''),
  };
}

function message(text) {
  try {
    return String(JSON.parse(text).message).slice(0, 300);
  } catch {
    // Not a response of Coordinator, but the page of a proxy.
    return (/<(?:title|h1)>([^<]*)/.exec(text)?.[1] ?? text).replace(/\s+/g, ' ').trim().slice(0, 300);
  }
}

module.exports = { ConnectionClosedError, MembershipStateMachine };
