------------------------------- MODULE Lease -------------------------------
(***************************************************************************)
(* Model of one pool: the lease, cluster time, leader changes, the clocks  *)
(* of the instances, handover, restarts, and a network that delays,        *)
(* reorders, duplicates and loses messages. The guarantees are in          *)
(* Promises; README.md says what is left out.                              *)
(*                                                                         *)
(* Each rule that a guarantee rests on can be switched off by its name in  *)
(* the constant Broken, which shows what the rule is for.                  *)
(***************************************************************************)

\* RULES. Each entry says what happens if the rule is switched off, which guarantees then fail, and after how
\* many steps. BrokenModel checks that they fail.
\*
\*   CountFromCompose: an instance counts its lease from the receipt of the response, not from building the
\*       check-in (S1 in 10 steps)
\*   SafetyMargin: the response grants the whole TTL (S1 in 10 steps)
\*   NotBeforeDeadline: a lease ends one tick before its deadline (S5 in 5 steps, S1 in 8 steps)
\*   NeverShorten: a renewal under a shorter TTL moves the deadline earlier (S5 in 7 steps)
\*   StampAfterReceipt: a check-in gets a timestamp from before its receipt (S1 in 11 steps)
\*   BaseAndMarkTogether: a new leader counts progress from an older mark (S1 in 9 steps)
\*   ForgetWhatIsCutOff: cluster time catches up after a stall (S1 in 12 steps)
\*   UnansweredCounts: a grant is treated as void until its holder checks in again (S5 in 4 steps, S1 in 7
\*       steps)
\*   LowerSeqIsStale: a check-in with a lower seq is applied (S5 in 5 steps, S1 in 9 steps)
\*   EqualSeqIsStale: a repeated check-in is applied again (S5 in 3 steps)
\*   StaleGetsNothing: the response to a stale check-in of the holder grants the lease (S1 in 13 steps)
\*   Promise: after saying holding_epoch 0 an instance still uses responses to earlier check-ins (S1 in 9
\*       steps)
\*   DrainFirst: the successor is designated when the drain begins (S1 in 7 steps, S5 in 3 steps)
\*   DrainShortensValidity: a response during a forced drain grants the full validity (S1 in 13 steps)
\*   NewGrantNewEpoch: a holder that is granted the lease again keeps its epoch (S2 in 5 steps)
\*   EpochsOutliveDeletion: epochs start again after a pool's deletion (S2 in 10 steps)
\*   EpochsOutliveRestore: epochs continue from the backup (S2 in 10 steps)
\*   Tombstone: the name of a deleted pool grants at once (S1 in 7 steps, S5 in 3 steps)
\*   QuietAfterRestore: a restored pool grants at once (S1 in 7 steps)
\*   PushIsNoGrant: an instance treats "check in now" as a grant (S3 in 10 steps, S1 in 15 steps)
\*   DesignatedHoldsNothing: the lease is granted without a check-in (S3 in 10 steps)
\*   InheritNothing: a new run inherits its predecessor's lease (S1 in 11 steps, S5 in 10 steps)
\*   TrueSupersedes: a run certifies a live one dead (S1 in 7 steps)
\*   ProveAlive: an unknown run replaces the current one at once, even by a delayed packet of a dead run (S7
\*       in 21 steps)
\*   Replacement: only the last primary may follow (S7 in 21 steps)
\*   PassOver: a designated instance is never replaced (S7 in 22 steps)
\*   ChooseFresh: a stale instance may be designated again and again (S7 in 21 steps)
\*   NoUnsafeNow: an operator ends the lease at once (S1 in 7 steps, S5 in 3 steps)
\*
\* NoUnsafeNow and TrueSupersedes are the documented exceptions: an operator's --unsafe-now, and a false
\* supersedes. A client without incarnation and seq lacks the rules LowerSeqIsStale and EqualSeqIsStale.

\* BOUNDS. A tick is one check-in interval. A process builds at most one check-in per tick, so the tick is
\* also its seq. The TTL is 2 to 5 ticks, and the margin 1 or 2. During one lease, the clock of an instance
\* may lose Slow ticks, and that of the leader may gain Fast; S1 needs Slow + Fast <= Margin. There are at
\* most two instances, of which a may have two processes. Time, epochs, leader changes, handovers and losses
\* are unbounded: see View in Promises.

\* SIMPLIFICATIONS, and why they are safe:
\*
\*   - A check-in is timestamped, committed and applied in one step. A late response stands for a slow commit.
\*     Cluster time that no majority has committed is forgotten, as in the service.
\*   - The time that the application needs to stop is part of Slow.
\*   - Responses that only tell an instance to stop (STANDBY, SUPERSEDED, EPOCH_ENDED) count as lost. An
\*     instance may stop at any time anyway.
\*   - With the feature "timely", fresh instances rank before stale ones, then by id. Without it, any instance
\*     that checks in may get a free lease. That allows more than the service does, so it is the harder test
\*     of safety. Only S7 depends on the choice.
\*   - Pause, cordon, failback, bootstrap and flap damping only affect that choice. An eviction is a forced
\*     drain of a run that never returns. A scheduled switchover is a switchover.
\*   - Dual claims, duplicate ids, history and reasons decide nothing. Versions 1 and 2 of the rules differ
\*     only in these and in failback, so the model holds for both.

EXTENDS Integers, FiniteSets, TLC

CONSTANTS
  Instances,   \* the ids of the pool's members
  First,       \* the instance that ranks first
  Reborn,      \* the instances that may have a second process (incarnation)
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
Processes == (Instances \X {1}) \cup (Reborn \X {2})       \* <<instance, incarnation>>
Elder(p) == {q \in Processes : q[1] = p[1] /\ q[2] < p[2]}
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
  gain,        \* ticks until the leader's clock may gain again
  applied,     \* cluster time: the latest applied timestamp
  ttl,         \* the setting in force
  epochs,      \* the highest epoch that the state machine knows to be granted
  pool,        \* the lease as the cluster knows it
  members,     \* what the pool remembers of each instance
  procs,       \* each process of an instance: the lease that it holds
  net,         \* messages in transit
  grant,       \* for the guarantees only: the last grant ever made, and its check-in
  calm,        \* for S7 only: the stable phase: from now on nothing fails
  idle         \* for S7 only: for how long the pool could have had a primary and had none
clocks == <<now, reading, gain>>
proof == <<grant, calm, idle>>
vars == <<clocks, applied, ttl, epochs, pool, members, procs, net, proof>>

-----------------------------------------------------------------------------
(* State and initial state.                                                *)

Vacant == [state |-> "vacant", who |-> None, epoch |-> 0, deadline |-> 0, how |-> "", next |-> None]
Designated(p) == [Vacant EXCEPT !.state = "designated", !.who = p]
HasLease(pl) == pl.state \in {"held", "draining"}
Running(pl) == HasLease(pl) \/ pl.state = "quiet"          \* nothing may be granted to another instance
Alive(p) == procs[p].life = "alive"
Holds(p) == procs[p].until > now                           \* by its own clock, as true time sees it

Never == -1 - MaxDelay
Empty == [run |-> None, dead |-> {}, challenged |-> None, seq |-> Never, seen |-> 0, electable |-> FALSE]
Process(life) == [life |-> life, epoch |-> 0, until |-> 0, sent |-> Never, promise |-> Never, proves |-> FALSE]

Init ==
  /\ now = 0 /\ reading = 0 /\ gain = 0 /\ applied = 0 /\ epochs = 0 /\ net = {}
  /\ ttl = Largest(Ttls)
  /\ pool = Vacant
  /\ members = TLCEval([i \in Instances |-> Empty])
  /\ procs = TLCEval([p \in Processes |-> Process(IF p[2] = 1 THEN "alive" ELSE "unborn")])
  /\ grant = [epoch |-> 0, at |-> Never, to |-> None]
  /\ calm = FALSE /\ idle = 0

-----------------------------------------------------------------------------
(* The network. A message is delivered any number of times, or never, and  *)
(* in any order. Only messages that can matter are sent: responses that do *)
(* no more than ask an instance to stop are left out, as if they were all  *)
(* lost.                                                                   *)

Gone(m) == {net, net \ {m}}                                \* after a delivery: a copy may stay behind
Kept(m) == IF calm THEN {net \ {m}} ELSE Gone(m)
Lose == /\ ~calm
        /\ \E m \in net : net' = net \ {m}
        /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, procs, proof>>

Answer(kind, p, at, epoch, valid) ==
  IF Alive(p) THEN {[kind |-> kind, to |-> p, at |-> at, epoch |-> epoch, valid |-> valid]} ELSE {}
Validity(p, at, epoch, valid) ==                           \* PRIMARY or DRAINING
  IF valid > 0 THEN Answer("validity", p, at, epoch, valid) ELSE {}
Challenge(p, at) == Answer("prove", p, at, 0, 0)           \* with a nonce

-----------------------------------------------------------------------------
(* A process of an instance. It builds at most one check-in a tick, so the *)
(* time at which it built one serves as the check-in's seq too.            *)
(*   hold         I hold this epoch: renew it                              *)
(*   unelectable  I hold this epoch and am not electable any more          *)
(*   nothing      holding_epoch = 0: I ignore all earlier responses        *)
(*   release      the same, and I don't want the lease                     *)
(*   unsaid       holding_epoch is omitted                                 *)

Reports(p) ==
  IF calm THEN (IF Holds(p) THEN {"hold"} ELSE {"unsaid"})
  ELSE {"nothing"} \cup (IF Has("release") THEN {"release"} ELSE {})
       \cup (IF Holds(p) THEN {"hold"} \cup (IF Has("drain") THEN {"unelectable"} ELSE {}) ELSE {"unsaid"})

MayName(p) ==                                              \* supersedes: a certificate of death
  IF Elder(p) # {} /\ (Breaks("TrueSupersedes") \/ \A q \in Elder(p) : procs[q].life = "dead")
  THEN BOOLEAN ELSE {FALSE}

Compose(p) ==
  /\ Alive(p) /\ procs[p].sent < now /\ Cardinality(net) < MaxFlight
  /\ \E say \in Reports(p), names \in MayName(p) :
       /\ net' = net \cup {[kind |-> "ask", from |-> p, at |-> now, say |-> say, names |-> names,
                            epoch |-> IF Holds(p) THEN procs[p].epoch ELSE 0, proves |-> procs[p].proves]}
       /\ procs' = [procs EXCEPT ![p].sent = now, ![p].proves = FALSE,
                                 ![p].until = IF say \in {"nothing", "release"} THEN 0 ELSE @,
                                 ![p].promise = IF say \in {"nothing", "release"} THEN now ELSE @]
  /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, proof>>

(* A lease counts from the time at which the check-in was built. A slow    *)
(* clock lets it last up to Slow ticks longer.                             *)
Believe(p, epoch, since, valid) ==
  LET end == since + valid + Slow IN
  IF epoch = procs[p].epoch /\ Holds(p) THEN [procs EXCEPT ![p].until = Max(@, end)]
  ELSE IF epoch > procs[p].epoch /\ end > now THEN [procs EXCEPT ![p].epoch = epoch, ![p].until = end]
  ELSE procs

Receive(a) ==
  /\ a.kind # "ask" /\ Alive(a.to)
  /\ net' \in Kept(a)
  /\ procs' = IF a.kind = "prove" THEN [procs EXCEPT ![a.to].proves = TRUE]
              ELSE IF a.at < procs[a.to].promise /\ ~Breaks("Promise") THEN procs
              ELSE Believe(a.to, a.epoch, IF Breaks("CountFromCompose") THEN now ELSE a.at, a.valid)
  /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, proof>>

(* A notification asks for a check-in and grants nothing.                  *)
Push(p) ==
  /\ Breaks("PushIsNoGrant") /\ Alive(p) /\ pool.state = "designated" /\ pool.who = p
  /\ procs' = Believe(p, epochs + 1, now, ttl - Margin)
  /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, net, proof>>

Start(p) == /\ ~calm /\ procs[p].life = "unborn"
            /\ Has("overlap") \/ \A q \in Elder(p) : procs[q].life = "dead"
            /\ procs' = [procs EXCEPT ![p] = Process("alive")]
            /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, net, proof>>

Crash(p) == /\ ~calm /\ Has("crash") /\ Alive(p)
            /\ Has("timely") \/ (p[1] \in Reborn /\ p[2] = 1)   \* otherwise a crash is no different from silence
            /\ procs' = [procs EXCEPT ![p] = Process("dead")]
            /\ net' = {m \in net : m.kind = "ask" \/ m.to # p}
            /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, proof>>

-----------------------------------------------------------------------------
(* The state machine. Deadlines are processed before the command of an     *)
(* entry. Only S7 depends on the choice of the designated instance, so     *)
(* without the feature "timely" any instance that checks in may get a free *)
(* lease.                                                                  *)

Valid == ttl - (IF Breaks("SafetyMargin") THEN 0 ELSE Margin)
Left(pl, s) == IF Breaks("DrainShortensValidity") THEN Valid ELSE Max(0, pl.deadline - s - Margin)

Ended(pl) == IF pl.next # None /\ pl.next # pl.who THEN Designated(pl.next) ELSE Vacant
Unanswered(pl) == HasLease(pl) /\ members[pl.who[1]].seq = grant.at       \* its holder may not know of it
Expired(pl, s) == /\ Running(pl)
                  /\ \/ s >= pl.deadline - (IF Breaks("NotBeforeDeadline") THEN 1 ELSE 0)
                     \/ Breaks("UnansweredCounts") /\ Unanswered(pl) /\ s > pl.deadline - ttl
Settled(s) == IF Expired(pool, s) THEN (IF pool.state = "quiet" THEN Vacant ELSE Ended(pool)) ELSE pool

Fresh(st, s) == {i \in Instances : /\ st[i].run # None /\ st[i].electable
                                   /\ s <= st[i].seen + Interval + Grace \/ Breaks("ChooseFresh")}
Best(F) == IF First \in F THEN First ELSE CHOOSE i \in F : TRUE
Choice(st, s) == IF Fresh(st, s) = {} \/ Breaks("Replacement") THEN Vacant ELSE Designated(st[Best(Fresh(st, s))].run)
Awaited(pl, st, s) == /\ pl.state = "designated" /\ st[pl.who[1]].run = pl.who
                      /\ pl.who[1] \in Fresh(st, s) \/ Breaks("PassOver")
Chosen(pl, st, s) ==                                       \* the pool after a new choice
  IF Running(pl) \/ ~Has("timely") \/ Awaited(pl, st, s) THEN pl ELSE Choice(st, s)
MayTake(pl, p, st, s) ==
  CASE ~Has("timely") -> TRUE
    [] pl.state = "designated" -> pl.who = p
    [] Breaks("Replacement") -> grant.to \in {None, p}
    [] OTHER -> Fresh(st, s) = {} \/ p[1] = Best(Fresh(st, s))

(* Result of a check-in by the current run of an instance: the pool after  *)
(* it, whether it is a new grant, and how long the response is valid.      *)
Result(pl, granted, valid) == [pool |-> pl, granted |-> granted, valid |-> valid]
Granted(p, again, s) ==
  LET epoch == IF again /\ Breaks("NewGrantNewEpoch") THEN epochs ELSE epochs + 1
  IN Result([Vacant EXCEPT !.state = "held", !.who = p, !.epoch = epoch, !.deadline = s + ttl], TRUE, Valid)
Renewed(pl, s) ==
  Result([pl EXCEPT !.deadline = IF Breaks("NeverShorten") THEN s + ttl ELSE Max(@, s + ttl)], FALSE, Valid)
Mine(pl, p) == HasLease(pl) /\ (pl.who = p \/ (Breaks("InheritNothing") /\ pl.who[1] = p[1]))
Outcome(pl, m, st, s) ==
  LET p == m.from
      mine == Mine(pl, p)
      ofAnother == m.say \in {"hold", "unelectable"} /\ m.epoch # pl.epoch
  IN CASE mine /\ m.say = "release" -> Result(Ended(pl), FALSE, 0)
       [] mine /\ m.say = "nothing" /\ pl.state = "draining" -> Result(Ended(pl), FALSE, 0)
       [] mine /\ m.say = "nothing" -> Granted(p, TRUE, s)
       [] mine /\ ofAnother -> Result(pl, FALSE, 0)
       [] mine /\ m.say = "unelectable" ->
            Result([pl EXCEPT !.state = "draining", !.how = IF @ = "forced" THEN @ ELSE "asked"], FALSE, Left(pl, s))
       [] mine /\ pl.how = "forced" -> Result(pl, FALSE, Left(pl, s))
       [] mine /\ pl.how = "asked" -> Renewed([pl EXCEPT !.state = "held", !.how = ""], s)
       [] mine -> Renewed(pl, s)
       [] ~Running(pl) /\ m.say \in {"nothing", "unsaid"} /\ MayTake(pl, p, st, s) -> Granted(p, FALSE, s)
       [] OTHER -> Result(pl, FALSE, 0)

(* Which run is the current one. A delayed check-in of a dead process must *)
(* not replace it, so an unknown run first proves that it is alive.        *)
Claim(m) ==
  LET p == m.from
      member == members[p[1]]
  IN CASE member.run = p -> IF \/ m.at > member.seq
                               \/ m.at < member.seq /\ Breaks("LowerSeqIsStale")
                               \/ m.at = member.seq /\ Breaks("EqualSeqIsStale")
                            THEN "counts" ELSE "stale"
       [] p \in member.dead -> "replaced"
       [] member.run = None \/ (m.names /\ member.run \in Elder(p)) -> "takes"
       [] (m.proves /\ member.challenged = p) \/ Breaks("ProveAlive") -> "takes"
       [] OTHER -> "prove"
Registered(m, s) ==
  LET p == m.from
      member == members[p[1]]
      others == IF member.run = p \/ member.run = None THEN {} ELSE {member.run}
      takes == Claim(m) = "takes"
  IN [members EXCEPT ![p[1]] =
       [run |-> p, seq |-> m.at, seen |-> s, electable |-> m.say \notin {"release", "unelectable"},
        challenged |-> IF takes THEN None ELSE member.challenged,
        dead |-> member.dead \cup (IF takes THEN others ELSE {}) \cup (IF m.names THEN Elder(p) ELSE {})]]

(* The leader closes a batch: the timestamp is read after everything in    *)
(* the batch was received.                                                 *)
Stamp == IF Breaks("ForgetWhatIsCutOff") THEN Min(reading, applied + Ahead) ELSE reading
Advance(s) == /\ applied' = Max(applied, s)
              /\ UNCHANGED <<clocks, ttl, procs, calm, idle>>

CheckIn(m) ==
  /\ m.kind = "ask"
  /\ LET s == IF Breaks("StampAfterReceipt") THEN applied ELSE Stamp
         p == m.from
         claim == Claim(m)
         st == Registered(m, s)
         ends == m.names /\ HasLease(Settled(s)) /\ Settled(s).who \in Elder(p)
         o == Outcome(Chosen(IF ends THEN Vacant ELSE Settled(s), st, s), m, st, s)
     IN /\ Advance(s)
        /\ IF claim \in {"counts", "takes"}
           THEN /\ pool' = Chosen(o.pool, st, s)
                /\ epochs' = IF o.granted THEN o.pool.epoch ELSE epochs
                /\ grant' = IF o.granted THEN [epoch |-> o.pool.epoch, at |-> m.at, to |-> p] ELSE grant
                /\ members' = st
                /\ \E rest \in Kept(m) : net' = rest \cup Validity(p, m.at, o.pool.epoch, o.valid)
           ELSE /\ pool' = Chosen(Settled(s), members, s)
                /\ members' = IF claim = "prove" THEN [members EXCEPT ![p[1]].challenged = p] ELSE members
                /\ \E rest \in Kept(m) :
                     net' = rest \cup (IF claim = "prove" THEN Challenge(p, m.at) ELSE {})
                                 \cup (IF claim = "stale" /\ Breaks("StaleGetsNothing") /\ Mine(Settled(s), p)
                                       THEN Validity(p, m.at, Settled(s).epoch, Valid) ELSE {})
                /\ UNCHANGED <<epochs, grant>>
  /\ Cardinality(net') <= MaxFlight

(* A designated instance holds nothing: this never happens.                *)
GrantUnasked ==
  /\ Breaks("DesignatedHoldsNothing") /\ pool.state = "designated"
  /\ pool' = Granted(pool.who, FALSE, applied).pool
  /\ epochs' = epochs + 1
  /\ grant' = [epoch |-> epochs + 1, at |-> members[pool.who[1]].seq, to |-> pool.who]
  /\ UNCHANGED <<clocks, applied, ttl, members, procs, net, calm, idle>>

(* An empty entry advances the time.                                       *)
TickEntry ==
  /\ pool' = Chosen(Settled(Stamp), members, Stamp)
  /\ Advance(Stamp)
  /\ pool' # pool \/ applied' # applied
  /\ UNCHANGED <<epochs, members, net, grant>>

-----------------------------------------------------------------------------
(* Operators. Their operations are entries too, without a timestamp of     *)
(* their own.                                                              *)

Operate == /\ ~calm
           /\ UNCHANGED <<clocks, applied, procs, net, proof>>
Drain(how) ==                                              \* switchover, failover; to another instance
  /\ Has("drain") /\ pool.state = "held"
  /\ \E to \in {members[i].run : i \in Instances \ {pool.who[1]}} :
       LET draining == [pool EXCEPT !.state = "draining", !.how = how, !.next = to]
       IN pool' = IF Breaks("DrainFirst") THEN Ended(draining) ELSE draining
  /\ Operate /\ UNCHANGED <<ttl, epochs, members>>
CallOff ==                                                 \* drain_timeout, target lost: the old primary stays
  /\ pool.state = "draining" /\ pool.how = "planned"
  /\ pool' = [pool EXCEPT !.state = "held", !.how = "", !.next = None]
  /\ Operate /\ UNCHANGED <<ttl, epochs, members>>
Delete ==                                                  \* and its name may be used again at once
  /\ Has("delete") /\ pool.state # "quiet" /\ \E i \in Instances : members[i] # Empty
  /\ pool' = IF HasLease(pool) /\ ~Breaks("Tombstone") THEN [pool EXCEPT !.state = "quiet", !.next = None] ELSE Vacant
  /\ epochs' = IF Breaks("EpochsOutliveDeletion") THEN 0 ELSE epochs
  /\ members' = TLCEval([i \in Instances |-> Empty])
  /\ Operate /\ UNCHANGED ttl
Restore ==                                                 \* an empty backup: later leases are unknown
  /\ Has("restore") /\ pool.state # "quiet" /\ \E i \in Instances : members[i] # Empty
  /\ pool' = IF Breaks("QuietAfterRestore") THEN Vacant
             ELSE [Vacant EXCEPT !.state = "quiet", !.deadline = applied + Largest(Ttls)]
  /\ epochs' = IF Breaks("EpochsOutliveRestore") THEN 0 ELSE epochs + 1
  /\ members' = TLCEval([i \in Instances |-> Empty])
  /\ reading' = applied                                    \* a new cluster, a new leader
  /\ ~calm /\ UNCHANGED <<now, gain, applied, ttl, procs, net, proof>>
SetTtl ==
  /\ ttl' \in Ttls \ {ttl}
  /\ Operate /\ UNCHANGED <<pool, epochs, members>>
UnsafeNow ==                                               \* the exception that the contract allows
  /\ Breaks("NoUnsafeNow") /\ HasLease(pool)
  /\ pool' = Vacant
  /\ Operate /\ UNCHANGED <<ttl, epochs, members>>

-----------------------------------------------------------------------------
(* Time, the leader's clock, and the start of a stable phase in which      *)
(* nothing fails any more: every instance checks in once an interval and   *)
(* receives a response.                                                    *)

Quiet == net = {} /\ reading = applied /\ \A p \in Processes : Alive(p) => procs[p].sent = now
Candidate == \E p \in Processes : Alive(p)
Tick ==
  /\ calm => Quiet
  /\ Has("leader") \/ reading = applied
  /\ now' = now + 1
  /\ \E ticks \in IF Fast = 1 /\ gain = 0 THEN {1, 2} ELSE {1} :
       /\ reading' = IF Breaks("ForgetWhatIsCutOff") THEN reading + ticks ELSE Min(reading + ticks, applied + Ahead)
       /\ gain' = IF ticks = 2 THEN Largest(Ttls) ELSE Max(gain - 1, 0)
  /\ net' = {m \in net : now' - m.at <= MaxDelay}
  /\ procs' = TLCEval([p \in Processes |-> IF procs[p].until <= now' THEN [procs[p] EXCEPT !.until = 0] ELSE procs[p]])
  /\ idle' = IF calm /\ ~Running(pool) /\ Candidate THEN idle + 1 ELSE 0
  /\ UNCHANGED <<applied, ttl, epochs, pool, members, grant, calm>>

(* base and mark are set together: time that was stamped and not applied,  *)
(* and time without a leader, don't count.                                 *)
ChangeLeader ==
  /\ Has("leader") /\ ~calm
  /\ reading' = IF Breaks("BaseAndMarkTogether") THEN applied + Ahead ELSE applied
  /\ UNCHANGED <<now, gain, applied, ttl, epochs, pool, members, procs, net, proof>>

CalmDown ==
  /\ Has("timely") /\ ~calm /\ calm' = TRUE
  /\ UNCHANGED <<clocks, applied, ttl, epochs, pool, members, procs, net, grant, idle>>

(* TLCEval only makes TLC compute a function at once.                      *)
Next ==
  \/ Tick \/ ChangeLeader \/ CalmDown \/ Lose \/ TickEntry \/ GrantUnasked
  \/ Drain("planned") \/ Drain("forced") \/ CallOff \/ Delete \/ Restore \/ SetTtl \/ UnsafeNow
  \/ \E p \in Processes : Start(p) \/ Crash(p) \/ Compose(p) \/ Push(p)
  \/ \E m \in net : CheckIn(m) \/ Receive(m)
Spec == Init /\ [][Next]_vars

=============================================================================
