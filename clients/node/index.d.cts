/** Why work must stop. */
export type StopReason =
  | 'STEP_DOWN' | 'LEASE_ENDED' | 'EPOCH_ENDED' | 'NO_PROGRESS' | 'UNELECTABLE' | 'CLOSED' | 'SUPERSEDED' | 'RELEASED';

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
  /** Local directory with which a restarted process doesn't wait for its own lease. A second live process is refused. */
  stateDir?: string;
  /** For development: there is no cluster, and every instance is primary. */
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
export class Member {
  constructor(pool: string, instance: string, options?: MemberOptions);
  /**
   * Runs the work whenever this instance is primary, until leave() is called. The work may throw when its signal is
   * aborted. Other errors fail the term, end the membership and are thrown again. With `retry` they are logged
   * instead, and the work runs again after a rest or on another instance.
   *
   * Without work, the instance only holds the lease for functions with primaryOnly().
   */
  run(work?: (lease: Lease) => Promise<unknown>, options?: { retry?: boolean }): Promise<void>;
  /**
   * Waits until this instance knows whether it is primary, so that the first jobs of a scheduler run on time.
   *
   * Call it after run(). It resolves ten seconds after that start at the latest, and tells whether the role is known.
   */
  waitForRole(): Promise<boolean>;
  /**
   * Wraps the job of a scheduler. On the primary, a call runs the job and holds the lease until it has returned: a
   * handover or a shutdown waits. Elsewhere, it resolves to SKIPPED. Call run() too.
   *
   * Call waitForRole() before the scheduler starts. Otherwise the first calls wait for the role, and then run one at a
   * time, in their order. New calls of this wrapper queue behind them, until 20 s after run().
   *
   * A call from another such job is part of that run. It is still admitted after a request to stop, unless the job
   * starts its next round without awaiting it. So a loop of such calls must watch its lease.
   *
   * If the job throws an AbortError because it must stop, that is logged, and the call resolves to STOPPED. Another error
   * is logged and goes to the caller. It doesn't affect the lease.
   */
  primaryOnly<Args extends unknown[], Result, This = unknown>(
    job: (this: This, lease: Lease, ...args: Args) => Result,
  ): (this: This, ...args: Args) => Promise<Awaited<Result> | typeof SKIPPED | typeof STOPPED>;
  /** Stops the work, releases the lease and ends run(). Resolves when that is done; inside the work, at once. */
  leave(): Promise<void>;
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

/** Result of a function with primaryOnly() that didn't run, because this instance isn't primary. */
export const SKIPPED: unique symbol;

/** Result of a function with primaryOnly() that was aborted, because this instance had to stop. */
export const STOPPED: unique symbol;

/** The cluster can never accept the check-ins of this instance, because a value is invalid. */
export class RejectedError extends Error {}

/** Another process has replaced this instance, or an operator has evicted it. This process must not join again. */
export class SupersededError extends Error {}
