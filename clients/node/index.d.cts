/// <reference lib="esnext.disposable" />

/** Why an instance no longer has its lease. */
export type LeaseEnd = 'LEASE_ENDED' | 'EPOCH_ENDED' | 'SUPERSEDED';

/** Why work must stop. */
export type StopReason = LeaseEnd | 'STEP_DOWN' | 'NO_PROGRESS' | 'UNELECTABLE' | 'CLOSED' | 'RELEASED';

/** Why a job must stop: also its time limit, `coordctl jobs stop`, or a move that doesn't wait for jobs. */
export type JobStopReason = LeaseEnd | 'TIMED_OUT' | 'STOPPED' | 'INTERRUPTED';

/** The right to work as primary. */
export interface Lease {
  /** Fencing token: pass it to everything that the work writes. */
  readonly epoch: number;
  /**
   * Aborted when the work must stop: the lease has ended, or the cluster hands it over. `signal.aborted` is exact, also
   * when a busy event loop delays the event. `signal.reason` is an AbortError with the property `stopReason`.
   */
  readonly signal: AbortSignal;
  /** The same as `signal.aborted`. Needs no network. */
  mustStop(): boolean;
  /** Why the work must stop; null while it may continue. */
  stopReason(): StopReason | null;
  /** Reports that the work advances: the member's `progressDeadlineMs` begins again. Needs no network. */
  progress(): void;
  /**
   * Returns the latest signed fencing token for the member's `signedTokensFor`. Call it for every write. Undefined if
   * the lease has ended, or the cluster can't sign.
   */
  signedToken(): string | undefined;
  /** Those that came with this lease, changed by its confirmed writes and by operators. Needs no network. */
  readonly checkpoints: Checkpoints;
  /**
   * Writes checkpoints for the next primary, all or none. Null or an empty value removes its name. Resolves when the
   * cluster has committed them, also while the work stops. Otherwise it rejects with a CheckpointError, at the end of
   * the lease at the latest. Writes are applied in order, and before the release.
   */
  writeCheckpoints(values: Readonly<Record<string, string | null>>): Promise<void>;
}

/** One run of a scheduled job, with its lease. */
export interface JobRun extends Omit<Lease, 'signal' | 'stopReason' | 'progress'> {
  /** The time for which this run was scheduled. A repeated run has the same, so it can serve as an idempotency key. */
  readonly due: Date;
  /** Aborted only for a JobStopReason. A planned handover and a shutdown wait for the run. */
  readonly signal: AbortSignal;
  /** Why the run must stop; null while it may continue. */
  stopReason(): JobStopReason | null;
}

/** Time between the end of a run and the next one: milliseconds, or a `Temporal.Duration`. Whole seconds, up to 365 days. */
export type Delay = number | { total(unit: 'milliseconds'): number };

export interface JobOptions {
  /** How long after its due time a run may still start: whole seconds, up to 365 days. Default: one day. */
  catchUpMs?: number;
  /** Whether an interrupted run starts again, at most twice. Default: it is only reported. */
  repeatInterrupted?: boolean;
  /** After this time, the signal of a run is aborted, and the run has failed. Default: no limit. */
  timeLimitMs?: number;
}

/** Named values that a primary hands to the next one. */
export interface Checkpoints {
  readonly values: Readonly<Record<string, string | undefined>>;
  /** The cluster was restored since the last write, or an old agent hasn't delivered them. */
  readonly mayBeOld: boolean;
}

/** A write of checkpoints wasn't confirmed. The lease isn't affected. */
export class CheckpointError extends Error {
  /** With OUTCOME_UNKNOWN, the next primary may still receive the write. Otherwise it has changed nothing. */
  readonly reason:
    | 'NOT_PRIMARY' | 'INVALID' | 'TOO_LARGE' | 'CLUSTER_FULL' | 'UPGRADE_NOT_FINALIZED' | 'REJECTED'
    | 'OUTCOME_UNKNOWN';
}

/** Primary of a pool as the last response showed it. It may have changed since. */
export interface Primary {
  readonly instance: string;
  readonly epoch: number;
  readonly address: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** State of a member, for health pages and logs. Only the lease decides whether work may run. */
export interface Status {
  readonly role: 'UNKNOWN' | 'PRIMARY' | 'DRAINING' | 'STANDBY' | 'UNELECTABLE' | 'SUPERSEDED' | 'CLOSED';
  /** For the role, as the cluster names it, such as ANOTHER_HOLDS. */
  readonly reason: string;
  readonly primary: Primary | null;
  /** Instances that would take over, best first. */
  readonly nextInLine: readonly string[];
  /** Whether an operator has suspended automatic failovers. */
  readonly paused: boolean;
  /** Why the latest check-in has failed. */
  readonly failure: string | null;
  /** What this instance reports. */
  readonly unelectableReason: string | null;
}

/** What an instance reports about itself. */
export interface Attributes {
  /** Address of the application, shown to others. */
  address?: string;
  /** Instances with a higher priority are preferred. */
  priority?: number;
  /** At most 16. */
  labels?: Readonly<Record<string, string>>;
}

export interface MemberOptions extends Attributes {
  /**
   * Path or content of a file of `coordctl setup`, with the nodes, the CA and a token; `nodes`, `ca` and `tokenFile`
   * replace its parts. Default: the variable COORDINATOR_CONNECTION_FILE, unless other nodes are named.
   */
  connectionFile?: string;
  /** URLs of the cluster, as a list or as one text. Default: the variable COORDINATOR_URLS. */
  nodes?: string | readonly string[];
  /** Work that doesn't call `lease.progress()` for this time must stop. The instance is unelectable until it has. */
  progressDeadlineMs?: number;
  /** Name of a resource that verifies signed fencing tokens. */
  signedTokensFor?: string;
  /** Lease that the application wants for its pool, from 1 s to 3 h. An operator's settings win. */
  leaseTtlMs?: number;
  /** Each pool prefers another instance, so that primaries spread. A higher priority, from -999 to 999, still wins. */
  spread?: boolean;
  /** The agent at `unix:PATH` ends the lease as soon as this process has exited. No child process may work on then. */
  endsWithProcess?: boolean;
  /**
   * Local directory with which a restarted process doesn't wait for its own lease. A second live process is refused.
   * Needs an instance id.
   */
  stateDir?: string;
  /** For development: there is no cluster, and every instance is primary. Jobs with a cron line don't run. */
  standalone?: boolean;
  /** Paths of PEM files, and of a file with an access token. They are read again for every request. */
  ca?: string;
  certificate?: string;
  key?: string;
  tokenFile?: string;
  /**
   * Default: standard error, without blocking. While another logger blocks, as `console` does on a paused terminal, the
   * event loop stands still, and no signal is aborted.
   */
  logger?: Pick<Console, 'info' | 'warn'> | Pick<Console, 'log' | 'warn'>;
}

/** Instance of a pool. */
export class Member implements AsyncDisposable {
  /** The default for `instance` is the host name with a random suffix. */
  constructor(pool: string, instance?: string, options?: MemberOptions);
  constructor(pool: string, options: MemberOptions);
  /**
   * Declares a job that the primary runs, before or after run(). Each due run is done once, or reported. A job that
   * throws is logged, and doesn't cost the lease.
   *
   * Throws a TypeError for an invalid value. Only a node can check a cron line: if it is invalid, the instance leaves the
   * pool, and run() rejects with a RejectedError.
   *
   * @param name 1 to 64 of `[A-Za-z0-9._:-]`, the same on all instances
   * @param when a cron line that ends with its time zone, such as `'0 3 * * * Europe/Berlin'`, or a delay
   * @param job its promise is awaited
   */
  schedule(name: string, when: string | Delay, job: (run: JobRun) => unknown, options?: JobOptions): void;
  /**
   * Joins the pool, and runs the work and the jobs whenever this instance is primary, until leave() is called. If the
   * application has no handler for SIGTERM or SIGINT, that signal leaves the pool too, and then ends the process.
   *
   * When its signal is aborted, the work may return or throw an AbortError. After another error, the lease has to expire.
   * An error at any other time fails the term, ends the membership and is thrown again. With `retry` it is logged
   * instead, and the work runs again after a rest or on another instance.
   */
  run(work?: (lease: Lease) => Promise<unknown>, options?: { retry?: boolean }): Promise<void>;
  /**
   * Waits until this instance knows whether it is primary.
   *
   * Call it after run(). It resolves ten seconds after that start at the latest, and tells whether the role is known.
   */
  waitForRole(): Promise<boolean>;
  /**
   * Stops the work, waits for it, for running jobs and for the processes and threads that they have started, releases the
   * lease and ends run(). Resolves when that is done; inside the work or a job, at once.
   */
  leave(): Promise<void>;
  /** The same as leave(), for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
  /** The role of this instance, the primary, and why check-ins fail. Needs no network. */
  get status(): Status;
  /** The primary of the pool with its address. */
  get primary(): Primary | null;
  /** Calls the listener whenever `primary` has changed. Returns a function that removes it. */
  onPrimaryChange(listener: (primary: Primary | null) => unknown): () => void;
  /** Declares that this instance must not be primary. Its work must stop; then another instance takes over. */
  unelectable(reason: string): void;
  /** Declares that this instance may be primary again. */
  electable(): void;
  /** Changes what is given. `labels` replace all earlier ones. */
  update(attributes: Attributes): void;
}

/** The cluster can never accept the check-ins of this instance, because a value is invalid. */
export class RejectedError extends Error {}

/** Another process has replaced this instance, or an operator has evicted it. This process must not join again. */
export class SupersededError extends Error {}
