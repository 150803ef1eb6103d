/** Types of the API's responses, as far as the console uses them. 64-bit numbers are strings. Browsers don't load this. */

/**
 * @typedef {'good' | 'doubtful' | 'bad' | 'plain'} Tone
 * @typedef {{check: string, severity: string, title: string, text: string, remedy: string, rank: number, nodeId: string}} Finding
 * @typedef {{actor: string, comment: string, remainingMs?: string}} Suspension
 * @typedef {{instanceId: string, verdict: string, text: string}} Candidate
 * @typedef {{pool: string, kind: string, cause: string, from: string, to: string, epoch: string, time: string,
 *   logIndex: string, text: string, severity: string, planned: boolean, outageMs: string,
 *   candidates: Candidate[], job?: JobIncident}} Change
 * @typedef {{title: string, file: string, line: number}} JobSource
 * @typedef {{job: string, kind: string, due: string, instanceId: string, errorOutput: string, background: boolean,
 *   source?: JobSource}} JobIncident
 * @typedef {{pool: string, time: string, cause: string, severity: string, text: string, to: string, host: string, outageMs: string,
 *   ongoing: boolean, endTime?: string, job?: JobIncident}} PoolEvent
 * @typedef {{text: string, cause: string, severity: string, firstTime: string, lastTime: string, pool: string,
 *   host: string, count: number, events: PoolEvent[]}} EventGroup
 * @typedef {{groups: EventGroup[], omittedEvents: string, incompletePools: number,
 *   incomplete: {pool: string, completeSince: string}[], sinceMs: string, wallTimeMs: string}} Events
 * @typedef {{instanceId: string, epoch: string, since: string, address: string, labels: Record<string, string>,
 *   confirmed: boolean}} Primary
 * @typedef {{checkInIntervalMs: string, leaseTtlMs: string, safetyMarginMs: string, retentionMs: string,
 *   flapWindowMs: string, minCandidates: number, bootstrapWaitMs: string, drainTimeoutMs: string, failback: boolean,
 *   holdDownMs: string}} Settings
 * @typedef {{name: string, result: string, lastRun?: string, nextRun?: string, overdue: boolean, missed: string,
 *   interrupted: string, pool: string, schedule: string, timeZone: string, paused: boolean, pause?: Suspension,
 *   runRequested: boolean, runs: JobRun[], findings: Finding[], source?: JobSource, timeLimitMs: string,
 *   stoppable: boolean, background?: {count: number, firstDue: string}, heldForMs: string, lastIncident?: JobIncident,
 *   withoutPrimary: boolean}} Job
 * @typedef {{due: string, result: string, started?: string, instanceId: string, durationMs?: string,
 *   exitStatus?: number, requested: boolean, incidentKind: string}} JobRun
 * @typedef {{name: string, state: string, primary?: Primary, designated: string, leaseRemainingMs: string,
 *   settings: Settings, paused: boolean, instances: number, live: number, successors: number, nextInLine: string[],
 *   lastChange?: Change, findings: Finding[], jobs: Job[], timingSource: string, lastAction: string}} Pool
 * @typedef {{instanceId: string, role: string, live: boolean, fresh: boolean, left: boolean, priority: number,
 *   electable: boolean, address: string, labels: Record<string, string>, lastCheckInAgoMs: string,
 *   liveForMs: string, unelectableReason: string, cordon?: Suspension, eviction?: object}} Instance
 * @typedef {{instanceId: string, epoch: string, startMs: string, endMs: string, silentFromMs: string,
 *   endCause: string, outageFromMs: string}} Term
 * @typedef {{terms: Term[], wallTimeMs: string, mayReadCheckpoints: boolean}} Timeline
 * @typedef {{pool: Pool, next: string, worstCaseMs?: string, handoverTo: string, candidates: Candidate[],
 *   obstacle: string, text: string[], course: {inMs: string, change: Change}[], logIndex: string}} Explanation
 * @typedef {{checkpoints?: {values: Record<string, string>, mayBeOld: boolean}, writtenByEpoch: string,
 *   writtenAt?: string}} Checkpoints
 * @typedef {{explanation: Explanation, instances: Instance[], changes: Change[], timeline: Timeline,
 *   jobs: Job[]}} PoolData
 * @typedef {{pool: Pool, terms: Term[], instances?: Instance[]}} FoundPool
 * @typedef {{pools: FoundPool[], nextPageToken: string, counts: {condition: string, pools: number}[],
 *   wallTimeMs: string}} Search
 * @typedef {{name: string, instances: number, live: number, lost: number, primaries: number, overdue: number,
 *   cordoned: number, drained: number, reportsCrashes: boolean}} Host
 * @typedef {{hosts: Host[], truncated: boolean, labels: string[], unlabeledInstances: number}} Hosts
 * @typedef {{nodeId: string, apiAddress: string, raftAddress: string, standing: string, withinReach?: boolean,
 *   behind?: string, site: string, witness: boolean, electionTimeoutMs: string,
 *   electionTimeoutFixed: boolean}} ClusterNode
 * @typedef {{from: string, to: string, up: boolean, roundTripUs: string, broken: boolean}} NodeLink
 * @typedef {{name: string, nodeIds: string[], instances: number, primaries: number, verdict?: Finding}} Site
 * @typedef {{clusterId: string, clusterName: string, nodeId: string, role: string, term: string, leaderId: string,
 *   appliedIndex: string, committedIndex: string, instances: string, rulesVersion: string, wallTimeMs: string,
 *   nodes: ClusterNode[], links: NodeLink[], criticalNodeIds: string[], findings: Finding[], caller?: Caller}} Status
 * @typedef {{principal: string, readablePools: string[], operablePools: string[]}} Caller
 * @typedef {{nodeId: string, version: string, uptimeMs: string, connections: number, diskFreeBytes: string,
 *   logWrites?: {count: string, p99Us: string}, certificateEndMs: string, findings: Finding[]}} NodeReport
 * @typedef {{endMs: string, lengthMs: number, checkIns: number, failovers: number, handovers: number,
 *   commitUs: number}} Period
 * @typedef {{periods: Period[], changes: Change[], cursor: string, reports: NodeReport[]}} Activity
 * @typedef {{status: Status, activity: Activity}} Cluster
 * @typedef {{kind: string, node: ClusterNode, requestedBy: string, comment: string, wallTimeMs: string}} NodeChange
 */

/**
 * What all pages share.
 *
 * @typedef {object} Context
 * @property {import('./feed.js').Feed<Cluster>} cluster
 * @property {import('./source.js').Source} source says how current the page is
 * @property {import('./rights.js').Rights} rights
 * @property {import('./notice.js').Notice} notice
 * @property {number} now by the node's wall clock
 * @property {string} listHash link to the list of pools, with the filters that it had last
 * @property {() => void} redraw
 */

/**
 * A page.
 *
 * @typedef {object} Page
 * @property {string} title
 * @property {import('./source.js').Source} source says how current its data is
 * @property {(signal: AbortSignal) => void} run reads its data until the signal is aborted
 * @property {(change: Change) => void} poolChanged
 * @property {() => HTMLElement} render
 */

export {};
