------------------------------- MODULE Lease -------------------------------
(***************************************************************************)
(* Model of one pool: the lease, cluster time, leader changes, the clocks  *)
(* of the instances, handover, restarts, and a network that delays,        *)
(* reorders, duplicates and loses messages. The guarantees are in          *)
(* Guarantees; README.md says what is left out.                            *)
(*                                                                         *)
(* Each rule that a guarantee rests on can be switched off by its name in  *)
(* the constant Broken, which shows what the rule is for.                  *)
(***************************************************************************)

\* RULES. Each entry says what happens if the rule is switched off, which guarantees then fail, and after how
\* many steps. BrokenModel checks that they fail.
\*
\*   CountFromSend: an instance counts its lease from the receipt of the response, not from building the
\*       check-in (S1 in 10 steps)
\*   SafetyMargin: the response grants the whole TTL (S1 in 10 steps)
\*   NotBeforeDeadline: a lease ends one tick before its deadline (S5 in 5 steps, S1 in 8 steps)
\*   NeverShorten: a renewal under a shorter TTL moves the deadline earlier (S5 in 7 steps)
\*   TimestampAfterReceipt: a check-in gets a timestamp from before its receipt (S1 in 11 steps)
\*   BaseAndMarkTogether: a new leader counts progress from an older mark (S1 in 9 steps)
\*   CountFromLastEntry: a new leader counts the time since an older entry, as one would that has missed a
\*       snapshot or its own last entries (S1 in 10 steps, S6 in 8 steps)
\*   CountOnce: a new leader adds the time since the last entry to what an earlier leader has counted of it
\*       (S1 in 10 steps)
\*   NoCatchUp: cluster time catches up after a stall (S1 in 12 steps)
\*   UnansweredCounts: a grant is treated as void until its holder checks in again (S5 in 4 steps, S1 in 7
\*       steps)
\*   LowerSeqIsStale: a check-in with a lower seq is applied (S5 in 5 steps, S1 in 9 steps)
\*   EqualSeqIsStale: a repeated check-in is applied again (S5 in 3 steps)
\*   StaleGetsNothing: the response to a stale check-in of the holder grants the lease (S1 in 13 steps)
\*   HoldingNothingIsBinding: after reporting holding_epoch 0, an instance still uses responses to earlier
\*       check-ins (S1 in 9 steps)
\*   DrainFirst: the successor is designated when the drain begins (S1 in 7 steps, S5 in 3 steps)
\*   DrainShortensValidity: a response during a forced drain grants the full validity (S1 in 13 steps)
\*   NewGrantNewEpoch: a holder that is granted the lease again keeps its epoch (S2 in 5 steps)
\*   EpochsOutliveDeletion: epochs start again after a pool's deletion (S2 in 10 steps)
\*   EpochsOutliveRestore: epochs continue from the backup (S2 in 10 steps)
\*   Tombstone: the name of a deleted pool grants at once (S1 in 7 steps, S5 in 3 steps)
\*   QuietAfterRestore: a restored pool grants at once (S1 in 7 steps)
\*   WaitForDefaultTtl: a cluster that has lost all volumes waits only for the lease that its first instance
\*       states, as in version 10 of the rules (S1 in 10 steps)
\*   CapNeverRises: an operator sets a TTL above the cap that a backup contains (S5 in 6 steps)
\*   NudgeIsNoGrant: an instance treats a nudge ("check in now") as a grant (S3 in 10 steps, S1 in 15 steps)
\*   DesignatedHoldsNothing: the lease is granted without a check-in (S3 in 10 steps)
\*   InheritNothing: a new process inherits its predecessor's lease (S1 in 11 steps, S5 in 10 steps)
\*   TrueSupersedes: a process certifies a live one dead (S1 in 7 steps)
\*   ProveAlive: an unknown process replaces the current one at once, even by a delayed packet of a dead process (S7
\*       in 21 steps)
\*   Replacement: only the last primary may follow (S7 in 21 steps)
\*   ReplaceDesignated: a designated instance is never replaced (S7 in 22 steps)
\*   ChooseFresh: a stale instance may be designated again and again (S7 in 21 steps)
\*   LateStopEndsNothing: a delayed check-in of a replaced process, from before its grant, ends its lease (S5 in
\*       12 steps, S1 in 16 steps)
\*   OnlyHolderWrites: a write of checkpoints is applied although its epoch has ended (S9 in 11 steps)
\*   SentUntilReported: only the response that grants the lease contains the checkpoints (S9 in 8 steps)
\*   NoUnsafeNow: an operator ends the lease at once (S1 in 7 steps, S5 in 3 steps)
\*
\* NoUnsafeNow and TrueSupersedes are the documented exceptions: an operator's --unsafe-now, and a false
\* supersedes. A client without incarnation and seq lacks the rules LowerSeqIsStale and EqualSeqIsStale.

\* BOUNDS. A tick is one check-in interval. A process builds at most one check-in per tick, so the tick is
\* also its seq. The TTL is 2 to 5 ticks, and the margin 1 or 2. During one lease, the clock of an instance
\* may lose Slow ticks, and that of the leader may gain Fast; S1 needs Slow + Fast <= Margin. There are at
\* most two instances, of which a may have two processes. Time, epochs, leader changes, handovers and losses
\* are unbounded: see View in Guarantees.

\* SIMPLIFICATIONS, and why they are safe:
\*
\*   - A check-in is timestamped, committed and applied in one step. A late response stands for a slow commit.
\*     Cluster time that no majority has committed is forgotten, as in the service.
\*   - The model has no nodes. A new leader counts any part of the time since the last entry: all of it if it
\*     received that entry at once, less if it lagged or was frozen, and nothing if it has restarted or has
\*     loaded a snapshot.
\*   - The time that the application needs to stop is part of Slow.
\*   - Responses that only tell an instance to stop (STANDBY, SUPERSEDED, EPOCH_ENDED) count as lost. An
\*     instance may stop at any time anyway.
\*   - With the feature "timely", fresh instances rank before stale ones, then by id. Without it, any instance
\*     that checks in may get a free lease. That allows more than the service does, so it is the harder test
\*     of safety. Only S7 depends on the choice.
\*   - Pause, cordon, failback, bootstrap and flap damping only affect that choice. An eviction is a forced
\*     drain of a process that never returns. A scheduled switchover is a switchover.
\*   - Dual claims, duplicate ids, history and reasons decide nothing. Versions 1 and 2 of the rules differ
\*     only in these and in failback, so the model holds for both. The features "reload" and "checkpoints"
\*     add version 3. A stated lease is a change of the TTL, and a leave is a release.
\*   - Version 4 only changes the history and flap damping. The report that a process has died is a leave that
\*     is sent after the process has stopped, so the model treats it as a release too.
\*   - The preferred site of version 5 only affects the choice too. Its TTL cap is the feature "cap": a backup
\*     may be of any earlier time, so a restore relies on the lowest cap that was ever in force. The model
\*     sets a cap only when no longer lease is left; the service adds the rest of such leases to the wait.
\*   - With "volumes", the largest TTL is the default. A longer lease of a lost cluster is safe only if an
\*     instance states it to the new one in time, which the model leaves out.
\*   - With "checkpoints", every check-in that a process builds while it holds a lease writes. The model has
\*     no values, only who has the latest ones.

EXTENDS Integers, FiniteSets, TLC

CONSTANTS
  Instances,   \* the ids of the pool's instances
  First,       \* the instance that ranks first
  Restartable, \* the instances that may have a second process (incarnation)
  Ttls,        \* the settings of lease_ttl that an operator may choose from, in ticks of true time
  Margin,      \* the safety margin: a lease is valid for ttl - Margin
  Slow,        \* by how many ticks the clock of an instance may lag in the course of one lease
  Fast,        \* 1: the leader's clock may gain one tick in the course of one lease
  Ahead,       \* how far a timestamp may be past the last applied one
  MaxFlight,   \* how many messages may be in transit at once
  MaxDelay,    \* after how many ticks a message in transit is lost
  Features,    \* which of the actions below take part, see Has
  Broken       \* which rules are switched off

None == <<>>
Processes == (Instances \X {1}) \cup (Restartable \X {2})  \* <<instance, incarnation>>
Predecessors(p) == {q \in Processes : q[1] = p[1] /\ q[2] < p[2]}
Interval == 1                       \* a check-in a tick
Grace == 1                          \* fresh until half an interval past the next check-in, rounded up

Has(feature) == feature \in Features
Breaks(rule) == rule \in Broken
Max(x, y) == IF x > y THEN x ELSE y
Min(x, y) == IF x < y THEN x ELSE y
Largest(S) == CHOOSE x \in S : \A y \in S : y <= x

VARIABLES
  now,         \* true time, which no process can read
  reading,     \* what the leader's clock shows as cluster time: base + progress since mark
  waited,      \* what the clock of a node shows as the time since the last entry, up to Ahead
  gain,        \* ticks until the leader's clock may gain again
  applied,     \* cluster time: the latest applied timestamp
  ttl,         \* the setting in force
  cap,         \* with "cap": the limit of the TTL, and the wait after a restore
  epochs,      \* the highest epoch that the state machine knows to be granted
  pool,        \* the lease as the cluster knows it
  members,     \* what the pool remembers of each instance
  procs,       \* each process of an instance: the lease that it holds
  net,         \* messages in transit
  replacedSeq, \* with "reload": the last applied seq of the process that was replaced
  upToDate,    \* with "checkpoints": the processes, and the responses, that have the latest checkpoints
  grant,       \* for the guarantees only: the last grant ever made, and its check-in
  stable,      \* for S7 only: the stable phase: from now on nothing fails
  idle         \* for S7 only: for how long the pool could have had a primary and had none
clocks == <<now, reading, waited, gain>>
ghosts == <<grant, stable, idle>>
vars == <<clocks, applied, ttl, cap, epochs, pool, members, procs, net, replacedSeq, upToDate, ghosts>>

-----------------------------------------------------------------------------
(* State and initial state.                                                *)

Vacant == [state |-> "vacant", holder |-> None, epoch |-> 0, deadline |-> 0, drain |-> "", successor |-> None]
Designated(p) == [Vacant EXCEPT !.state = "designated", !.holder = p]
HasLease(pl) == pl.state \in {"held", "draining"}
BlocksGrants(pl) == HasLease(pl) \/ pl.state = "quiet"     \* nothing may be granted to another instance
Alive(p) == procs[p].life = "alive"
Holds(p) == procs[p].until > now                           \* by its own clock, as true time sees it

Never == -1 - MaxDelay
Empty == [current |-> None, dead |-> {}, challenged |-> None, seq |-> Never, seen |-> 0, electable |-> FALSE]
Process(life) == [life |-> life, epoch |-> 0, until |-> 0, sent |-> Never, ignoreBefore |-> Never, proves |-> FALSE]

Init ==
  /\ now = 0 /\ reading = 0 /\ waited = 0 /\ gain = 0 /\ applied = 0 /\ epochs = 0 /\ net = {}
  /\ ttl = Largest(Ttls) /\ cap = Largest(Ttls)
  /\ pool = Vacant
  /\ members = TLCEval([i \in Instances |-> Empty])
  /\ procs = TLCEval([p \in Processes |-> Process(IF p[2] = 1 THEN "alive" ELSE "notStarted")])
  /\ grant = [epoch |-> 0, at |-> Never, to |-> None]
  /\ stable = FALSE /\ idle = 0
  /\ replacedSeq = Never /\ upToDate = [procs |-> {}, responses |-> {}]

-----------------------------------------------------------------------------
(* The network. A message is delivered any number of times, or never, and  *)
(* in any order. Only messages that can matter are sent: responses that do *)
(* no more than ask an instance to stop are left out, as if they were all  *)
(* lost.                                                                   *)

RemovedOrDuplicated(m) == {net, net \ {m}}                 \* after a delivery: a copy may stay behind
AfterDelivery(m) == IF stable THEN {net \ {m}} ELSE RemovedOrDuplicated(m)
Lose == /\ ~stable
        /\ \E m \in net : net' = net \ {m}
        /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, procs, ghosts>>

Response(kind, p, at, epoch, valid) ==
  IF Alive(p) THEN {[kind |-> kind, to |-> p, at |-> at, epoch |-> epoch, valid |-> valid]} ELSE {}
Validity(p, at, epoch, valid) ==                           \* PRIMARY or DRAINING
  IF valid > 0 THEN Response("validity", p, at, epoch, valid) ELSE {}
Challenge(p, at) == Response("prove", p, at, 0, 0)         \* with a nonce

-----------------------------------------------------------------------------
(* A process of an instance. It builds at most one check-in a tick, so the *)
(* time at which it built one serves as the check-in's seq too.            *)
(*   hold         I hold this epoch: renew it                              *)
(*   unelectable  I hold this epoch and am not electable any more          *)
(*   nothing      holding_epoch = 0: I ignore all earlier responses        *)
(*   release      the same, and I don't want the lease                     *)
(*   omitted      holding_epoch is omitted                                 *)

Reports(p) ==
  IF stable THEN (IF Holds(p) THEN {"hold"} ELSE {"omitted"})
  ELSE {"nothing"} \cup (IF Has("release") THEN {"release"} ELSE {})
       \cup (IF Holds(p) THEN {"hold"} \cup (IF Has("drain") THEN {"unelectable"} ELSE {}) ELSE {"omitted"})

MaySupersede(p) ==                                         \* supersedes: a certificate of death
  IF Predecessors(p) # {} /\ (Breaks("TrueSupersedes") \/ \A q \in Predecessors(p) : procs[q].life = "dead")
  THEN BOOLEAN ELSE {FALSE}

SendCheckIn(p) ==
  /\ Alive(p) /\ procs[p].sent < now /\ Cardinality(net) < MaxFlight
  /\ \E report \in Reports(p), supersedes \in MaySupersede(p) :
       /\ net' = net \cup {[kind |-> "checkIn", from |-> p, at |-> now, report |-> report, supersedes |-> supersedes,
                            epoch |-> IF Holds(p) THEN procs[p].epoch ELSE 0, proves |-> procs[p].proves]}
       /\ procs' = [procs EXCEPT ![p].sent = now, ![p].proves = FALSE,
                                 ![p].until = IF report \in {"nothing", "release"} THEN 0 ELSE @,
                                 ![p].ignoreBefore = IF report \in {"nothing", "release"} THEN now ELSE @]
  /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, ghosts>>

(* A lease counts from the time at which the check-in was built. A slow    *)
(* clock lets it last up to Slow ticks longer.                             *)
AcceptLease(p, epoch, since, valid) ==
  LET end == since + valid + Slow IN
  IF epoch = procs[p].epoch /\ Holds(p) THEN [procs EXCEPT ![p].until = Max(@, end)]
  ELSE IF epoch > procs[p].epoch /\ end > now THEN [procs EXCEPT ![p].epoch = epoch, ![p].until = end]
  ELSE procs

Receive(a) ==
  /\ UNCHANGED replacedSeq
  /\ a.kind # "checkIn" /\ Alive(a.to)
  /\ net' \in AfterDelivery(a)
  /\ procs' = IF a.kind = "prove" THEN [procs EXCEPT ![a.to].proves = TRUE]
              ELSE IF a.at < procs[a.to].ignoreBefore /\ ~Breaks("HoldingNothingIsBinding") THEN procs
              ELSE AcceptLease(a.to, a.epoch, IF Breaks("CountFromSend") THEN now ELSE a.at, a.valid)
  /\ upToDate' = IF ~Has("checkpoints") \/ procs'[a.to].epoch = procs[a.to].epoch THEN upToDate
                 ELSE [upToDate EXCEPT !.procs = IF a \in upToDate.responses THEN @ \cup {a.to} ELSE @ \ {a.to}]
  /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, ghosts>>

(* A nudge asks for a check-in and grants nothing.                         *)
Nudge(p) ==
  /\ Breaks("NudgeIsNoGrant") /\ Alive(p) /\ pool.state = "designated" /\ pool.holder = p
  /\ procs' = AcceptLease(p, epochs + 1, now, ttl - Margin)
  /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, net, ghosts>>

Start(p) == /\ ~stable /\ procs[p].life = "notStarted"
            /\ Has("overlap") \/ \A q \in Predecessors(p) : procs[q].life = "dead"
            /\ procs' = [procs EXCEPT ![p] = Process("alive")]
            /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, net, ghosts>>

Crash(p) == /\ ~stable /\ Has("crash") /\ Alive(p)
            /\ Has("timely") \/ (p[1] \in Restartable /\ p[2] = 1) \* otherwise a crash equals silence
            /\ procs' = [procs EXCEPT ![p] = Process("dead")]
            /\ net' = {m \in net : m.kind = "checkIn" \/ m.to # p}
            /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, ghosts>>

-----------------------------------------------------------------------------
(* The state machine. Deadlines are processed before the command of an     *)
(* entry. Only S7 depends on the choice of the designated instance, so     *)
(* without the feature "timely" any instance that checks in may get a free *)
(* lease.                                                                  *)

Valid == ttl - (IF Breaks("SafetyMargin") THEN 0 ELSE Margin)
Remaining(pl, s) == IF Breaks("DrainShortensValidity") THEN Valid ELSE Max(0, pl.deadline - s - Margin)

Ended(pl) == IF pl.successor # None /\ pl.successor # pl.holder THEN Designated(pl.successor) ELSE Vacant
Unanswered(pl) == HasLease(pl) /\ members[pl.holder[1]].seq = grant.at       \* its holder may not know of it
Expired(pl, s) == /\ BlocksGrants(pl)
                  /\ \/ s >= pl.deadline - (IF Breaks("NotBeforeDeadline") THEN 1 ELSE 0)
                     \/ Breaks("UnansweredCounts") /\ Unanswered(pl) /\ s > pl.deadline - ttl
AfterExpiry(s) == IF Expired(pool, s) THEN (IF pool.state = "quiet" THEN Vacant ELSE Ended(pool)) ELSE pool

Fresh(st, s) == {i \in Instances : /\ st[i].current # None /\ st[i].electable
                                   /\ s <= st[i].seen + Interval + Grace \/ Breaks("ChooseFresh")}
Best(F) == IF First \in F THEN First ELSE CHOOSE i \in F : TRUE
Choice(st, s) == IF Fresh(st, s) = {} \/ Breaks("Replacement") THEN Vacant ELSE Designated(st[Best(Fresh(st, s))].current)
KeepsDesignation(pl, st, s) == /\ pl.state = "designated" /\ st[pl.holder[1]].current = pl.holder
                               /\ pl.holder[1] \in Fresh(st, s) \/ Breaks("ReplaceDesignated")
Chosen(pl, st, s) ==                                       \* the pool after a new choice
  IF BlocksGrants(pl) \/ ~Has("timely") \/ KeepsDesignation(pl, st, s) THEN pl ELSE Choice(st, s)
MayTake(pl, p, st, s) ==
  CASE ~Has("timely") -> TRUE
    [] pl.state = "designated" -> pl.holder = p
    [] Breaks("Replacement") -> grant.to \in {None, p}
    [] OTHER -> Fresh(st, s) = {} \/ p[1] = Best(Fresh(st, s))

(* Result of a check-in by the current process of an instance: the pool    *)
(* after it, whether it is a new grant, and how long the response is valid.*)
Result(pl, granted, valid) == [pool |-> pl, granted |-> granted, valid |-> valid]
Granted(p, again, s) ==
  LET epoch == IF again /\ Breaks("NewGrantNewEpoch") THEN epochs ELSE epochs + 1
  IN Result([Vacant EXCEPT !.state = "held", !.holder = p, !.epoch = epoch, !.deadline = s + ttl], TRUE, Valid)
Renewed(pl, s) ==
  Result([pl EXCEPT !.deadline = IF Breaks("NeverShorten") THEN s + ttl ELSE Max(@, s + ttl)], FALSE, Valid)
IsHolder(pl, p) == HasLease(pl) /\ (pl.holder = p \/ (Breaks("InheritNothing") /\ pl.holder[1] = p[1]))
Outcome(pl, m, st, s) ==
  LET p == m.from
      isHolder == IsHolder(pl, p)
      otherEpoch == m.report \in {"hold", "unelectable"} /\ m.epoch # pl.epoch
  IN CASE isHolder /\ m.report = "release" -> Result(Ended(pl), FALSE, 0)
       [] isHolder /\ m.report = "nothing" /\ pl.state = "draining" -> Result(Ended(pl), FALSE, 0)
       [] isHolder /\ m.report = "nothing" -> Granted(p, TRUE, s)
       [] isHolder /\ otherEpoch -> Result(pl, FALSE, 0)
       [] isHolder /\ m.report = "unelectable" ->
            Result([pl EXCEPT !.state = "draining", !.drain = IF @ = "forced" THEN @ ELSE "voluntary"],
                   FALSE, Remaining(pl, s))
       [] isHolder /\ pl.drain = "forced" -> Result(pl, FALSE, Remaining(pl, s))
       [] isHolder /\ pl.drain = "voluntary" -> Renewed([pl EXCEPT !.state = "held", !.drain = ""], s)
       [] isHolder -> Renewed(pl, s)
       [] ~BlocksGrants(pl) /\ m.report \in {"nothing", "omitted"} /\ MayTake(pl, p, st, s) -> Granted(p, FALSE, s)
       [] OTHER -> Result(pl, FALSE, 0)

(* Which process is the current one. A delayed check-in of a dead process  *)
(* must not replace it, so an unknown one first proves that it is alive.   *)
SenderCheck(m) ==
  LET p == m.from
      member == members[p[1]]
  IN CASE member.current = p -> IF \/ m.at > member.seq
                                   \/ m.at < member.seq /\ Breaks("LowerSeqIsStale")
                                   \/ m.at = member.seq /\ Breaks("EqualSeqIsStale")
                                THEN "current" ELSE "stale"
       [] p \in member.dead -> "replaced"
       [] member.current = None \/ (m.supersedes /\ member.current \in Predecessors(p)) -> "takesOver"
       [] (m.proves /\ member.challenged = p) \/ Breaks("ProveAlive") -> "takesOver"
       [] OTHER -> "prove"
Registered(m, s) ==
  LET p == m.from
      member == members[p[1]]
      others == IF member.current = p \/ member.current = None THEN {} ELSE {member.current}
      takesOver == SenderCheck(m) = "takesOver"
  IN [members EXCEPT ![p[1]] =
       [current |-> p, seq |-> m.at, seen |-> s, electable |-> m.report \notin {"release", "unelectable"},
        challenged |-> IF takesOver THEN None ELSE member.challenged,
        dead |-> member.dead \cup (IF takesOver THEN others ELSE {})
                             \cup (IF m.supersedes THEN Predecessors(p) ELSE {})]]

(* A replaced process holds its lease until it reports that it has stopped.*)
IsFromPredecessor(m, pl) ==
  /\ Has("reload") /\ SenderCheck(m) = "replaced" /\ HasLease(pl) /\ pl.holder = m.from
  /\ m.at > replacedSeq \/ Breaks("LateStopEndsNothing")

(* A write is applied before the rest of its check-in. The holder receives *)
(* the checkpoints until it reports its epoch.                             *)
Writes(m, pl) ==
  /\ m.epoch # 0
  /\ \/ (SenderCheck(m) = "current" \/ IsFromPredecessor(m, pl)) /\ IsHolder(pl, m.from) /\ m.epoch = pl.epoch
     \/ Breaks("OnlyHolderWrites")

UpToDateAfter(m, pl, granted) ==
  LET written == IF Writes(m, pl) THEN [procs |-> upToDate.procs \cap {m.from}, responses |-> {}] ELSE upToDate
      delivers == granted \/ (m.report # "hold" /\ ~Breaks("SentUntilReported"))
  IN [written EXCEPT !.responses = (@ \cap net') \cup (IF delivers THEN net' \ net ELSE {})]

(* The leader closes a batch: the timestamp is read after everything in    *)
(* the batch was received.                                                 *)
Timestamp == IF Breaks("NoCatchUp") THEN Min(reading, applied + Ahead) ELSE reading
Advance(s) == /\ applied' = Max(applied, s)
              /\ waited' = IF Breaks("CountFromLastEntry") THEN waited ELSE 0
              /\ UNCHANGED <<now, reading, gain, ttl, procs, stable, idle>>

CheckIn(m) ==
  /\ m.kind = "checkIn"
  /\ LET s == IF Breaks("TimestampAfterReceipt") THEN applied ELSE Timestamp
         p == m.from
         sender == SenderCheck(m)
         st == Registered(m, s)
         ends == m.supersedes /\ HasLease(AfterExpiry(s)) /\ AfterExpiry(s).holder \in Predecessors(p)
         o == Outcome(Chosen(IF ends THEN Vacant ELSE AfterExpiry(s), st, s), m, st, s)
     IN /\ Advance(s)
        /\ IF sender \in {"current", "takesOver"}
           THEN /\ pool' = Chosen(o.pool, st, s)
                /\ epochs' = IF o.granted THEN o.pool.epoch ELSE epochs
                /\ grant' = IF o.granted THEN [epoch |-> o.pool.epoch, at |-> m.at, to |-> p] ELSE grant
                /\ members' = st
                /\ \E rest \in AfterDelivery(m) : net' = rest \cup Validity(p, m.at, o.pool.epoch, o.valid)
           ELSE /\ pool' = Chosen(IF IsFromPredecessor(m, AfterExpiry(s)) /\ m.report \in {"nothing", "release"}
                                  THEN Ended(AfterExpiry(s)) ELSE AfterExpiry(s), members, s)
                /\ members' = IF sender = "prove" THEN [members EXCEPT ![p[1]].challenged = p] ELSE members
                /\ \E rest \in AfterDelivery(m) :
                     net' = rest \cup (IF sender = "prove" THEN Challenge(p, m.at) ELSE {})
                                 \cup (IF sender = "stale" /\ Breaks("StaleGetsNothing") /\ IsHolder(AfterExpiry(s), p)
                                       THEN Validity(p, m.at, AfterExpiry(s).epoch, Valid) ELSE {})
                /\ UNCHANGED <<epochs, grant>>
        /\ replacedSeq' = IF ~Has("reload") THEN replacedSeq
                          ELSE IF sender = "takesOver" THEN members[p[1]].seq
                          ELSE IF IsFromPredecessor(m, AfterExpiry(s)) THEN Max(replacedSeq, m.at) ELSE replacedSeq
        /\ upToDate' = IF Has("checkpoints") THEN UpToDateAfter(m, AfterExpiry(s), grant' # grant) ELSE upToDate
  /\ Cardinality(net') <= MaxFlight

(* A designated instance holds nothing: this never happens.                *)
GrantWithoutCheckIn ==
  /\ Breaks("DesignatedHoldsNothing") /\ pool.state = "designated"
  /\ pool' = Granted(pool.holder, FALSE, applied).pool
  /\ epochs' = epochs + 1
  /\ grant' = [epoch |-> epochs + 1, at |-> members[pool.holder[1]].seq, to |-> pool.holder]
  /\ UNCHANGED <<clocks, applied, ttl, members, procs, net, stable, idle>>

(* An empty entry advances the time.                                       *)
TickEntry ==
  /\ pool' = Chosen(AfterExpiry(Timestamp), members, Timestamp)
  /\ Advance(Timestamp)
  /\ pool' # pool \/ applied' # applied
  /\ UNCHANGED <<epochs, members, net, grant>>

-----------------------------------------------------------------------------
(* Operators. Their operations are entries too, without a timestamp of     *)
(* their own.                                                              *)

Operate == /\ ~stable
           /\ UNCHANGED <<clocks, applied, procs, net, ghosts>>
Drain(kind) ==                                             \* switchover, failover; to another instance
  /\ Has("drain") /\ pool.state = "held"
  /\ \E to \in {members[i].current : i \in Instances \ {pool.holder[1]}} :
       LET draining == [pool EXCEPT !.state = "draining", !.drain = kind, !.successor = to]
       IN pool' = IF Breaks("DrainFirst") THEN Ended(draining) ELSE draining
  /\ Operate /\ UNCHANGED <<ttl, epochs, members>>
CancelDrain ==                                             \* drain_timeout, target lost: the old primary stays
  /\ pool.state = "draining" /\ pool.drain = "planned"
  /\ pool' = [pool EXCEPT !.state = "held", !.drain = "", !.successor = None]
  /\ Operate /\ UNCHANGED <<ttl, epochs, members>>
Delete ==                                                  \* and its name may be used again at once
  /\ Has("delete") /\ pool.state # "quiet" /\ \E i \in Instances : members[i] # Empty
  /\ pool' = IF HasLease(pool) /\ ~Breaks("Tombstone") THEN [pool EXCEPT !.state = "quiet", !.successor = None]
             ELSE Vacant
  /\ epochs' = IF Breaks("EpochsOutliveDeletion") THEN 0 ELSE epochs
  /\ members' = TLCEval([i \in Instances |-> Empty])
  /\ Operate /\ UNCHANGED ttl
Restore ==                                                 \* an empty backup: later leases are unknown
  /\ Has("restore") /\ pool.state # "quiet" /\ \E i \in Instances : members[i] # Empty
  /\ pool' = IF Breaks("QuietAfterRestore") THEN Vacant
             ELSE [Vacant EXCEPT !.state = "quiet", !.deadline = applied + cap]
  /\ epochs' = IF Breaks("EpochsOutliveRestore") THEN 0 ELSE epochs + 1
  /\ members' = TLCEval([i \in Instances |-> Empty])
  /\ reading' = applied /\ waited' = 0                     \* a new cluster, a new leader
  /\ ~stable /\ UNCHANGED <<now, gain, applied, ttl, procs, net, ghosts>>
LoseVolumes ==                                             \* an empty cluster; the first instance states any TTL
  /\ Has("volumes") /\ pool.state # "quiet" /\ \E i \in Instances : members[i] # Empty
  /\ ttl' \in Ttls /\ cap' = Largest(Ttls)
  /\ pool' = [Vacant EXCEPT !.state = "quiet",
                            !.deadline = applied + (IF Breaks("WaitForDefaultTtl") THEN ttl' ELSE Largest(Ttls))]
  /\ epochs' = epochs + 1
  /\ members' = TLCEval([i \in Instances |-> Empty])
  /\ reading' = applied /\ waited' = 0
  /\ ~stable /\ UNCHANGED <<now, gain, applied, procs, net, replacedSeq, upToDate, ghosts>>
SetTtl ==
  /\ ttl' \in Ttls \ {ttl}
  /\ ttl' <= cap \/ Breaks("CapNeverRises")
  /\ Operate /\ UNCHANGED <<pool, epochs, members>>
SetCap ==
  /\ Has("cap") /\ ttl < cap /\ cap' = ttl
  /\ BlocksGrants(pool) => pool.deadline <= applied + ttl
  /\ Operate /\ UNCHANGED <<ttl, epochs, pool, members, replacedSeq, upToDate>>
UnsafeNow ==                                               \* the exception that the contract allows
  /\ Breaks("NoUnsafeNow") /\ HasLease(pool)
  /\ pool' = Vacant
  /\ Operate /\ UNCHANGED <<ttl, epochs, members>>

-----------------------------------------------------------------------------
(* Time, the leader's clock, and the start of a stable phase in which      *)
(* nothing fails any more: every instance checks in once an interval and   *)
(* receives a response.                                                    *)

Quiescent == net = {} /\ reading = applied /\ \A p \in Processes : Alive(p) => procs[p].sent = now
Candidate == \E p \in Processes : Alive(p)
Tick ==
  /\ stable => Quiescent
  /\ Has("leader") \/ reading = applied
  /\ now' = now + 1
  /\ \E ticks \in IF Fast = 1 /\ gain = 0 THEN {1, 2} ELSE {1} :
       /\ reading' = IF Breaks("NoCatchUp") THEN reading + ticks ELSE Min(reading + ticks, applied + Ahead)
       /\ waited' = IF Has("leader") THEN Min(waited + ticks, Ahead) ELSE 0
       /\ gain' = IF ticks = 2 THEN Largest(Ttls) ELSE Max(gain - 1, 0)
  /\ net' = {m \in net : now' - m.at <= MaxDelay}
  /\ procs' = TLCEval([p \in Processes |-> IF procs[p].until <= now' THEN [procs[p] EXCEPT !.until = 0] ELSE procs[p]])
  /\ idle' = IF stable /\ ~BlocksGrants(pool) /\ Candidate THEN idle + 1 ELSE 0
  /\ UNCHANGED <<applied, ttl, epochs, pool, members, grant, stable>>

(* A new leader continues from the last entry, and counts the time since   *)
(* it received that entry. What earlier leaders have counted since then is *)
(* forgotten, so elections in a row count no time twice.                   *)
ChangeLeader ==
  /\ Has("leader") /\ ~stable
  /\ \E counted \in 0..waited :
       reading' = CASE Breaks("BaseAndMarkTogether") -> applied + Ahead
                    [] Breaks("CountOnce") -> Min(reading + counted, applied + Ahead)
                    [] OTHER -> applied + counted
  /\ UNCHANGED <<now, waited, gain, applied, ttl, epochs, pool, members, procs, net, ghosts>>

Stabilize ==
  /\ Has("timely") /\ ~stable /\ stable' = TRUE
  /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, procs, net, grant, idle>>

(* TLCEval only makes TLC compute a function at once.                      *)
Next ==
  \/ /\ \/ Tick \/ ChangeLeader \/ Stabilize \/ Lose \/ TickEntry \/ GrantWithoutCheckIn
        \/ Drain("planned") \/ Drain("forced") \/ CancelDrain \/ Delete \/ Restore \/ SetTtl \/ UnsafeNow
        \/ \E p \in Processes : Start(p) \/ Crash(p) \/ SendCheckIn(p) \/ Nudge(p)
     /\ UNCHANGED <<cap, replacedSeq, upToDate>>
  \/ /\ \E m \in net : CheckIn(m) \/ Receive(m)
     /\ UNCHANGED cap
  \/ SetCap \/ LoseVolumes

Spec == Init /\ [][Next]_vars

=============================================================================
