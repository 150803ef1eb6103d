----------------------------- MODULE Guarantees -----------------------------
(***************************************************************************)
(* Guarantees of Lease. S2, S3, S5 and S6 are about steps, the rest about  *)
(* states. The witnesses show that the events concerned happen.            *)
(***************************************************************************)
EXTENDS Lease

(* At most one: no two processes hold a lease that is valid by their own   *)
(* clocks.                                                                 *)
S1 == \A p, q \in Processes : Holds(p) /\ Holds(q) => p = q

(* Epochs only rise.                                                       *)
S2 == [][grant' # grant => grant'.epoch > grant.epoch]_vars

(* Only the response to a check-in makes an instance primary: a grant      *)
(* begins with a check-in of its holder, and an instance holds a lease     *)
(* only after the response.                                                *)
Began(p) == procs'[p].until > procs[p].until
S3 == [][/\ grant' # grant => \E m \in net : m.kind = "checkIn" /\ m.from = grant'.to /\ m.at = grant'.at
         /\ \A p \in Processes : Began(p) =>
              \E m \in net : m.kind = "validity" /\ m.to = p /\ m.epoch = procs'[p].epoch]_vars

(* Never early: a lease ends before its deadline only by a request of its  *)
(* holder or by the certificate of its death, and a deadline never moves   *)
(* earlier.                                                                *)
EndsLease(m) ==
  \/ m.from = pool.holder /\ m.report \in {"nothing", "release"} /\ m.at > grant.at
  \/ m.supersedes /\ pool.holder \in Predecessors(m.from) /\ procs[pool.holder].life = "dead"
Stays == /\ BlocksGrants(pool)' /\ pool'.deadline >= pool.deadline
         /\ HasLease(pool)' => pool'.epoch = pool.epoch /\ pool'.holder = pool.holder
S5 == [][BlocksGrants(pool) => \/ Stays
                               \/ applied' >= pool.deadline
                               \/ \E m \in net : m.kind = "checkIn" /\ EndsLease(m)]_vars

(* The cluster's part of S6: whatever happens to the leaders, no lease     *)
(* expires while its holder may still use it. So a renewal that is applied *)
(* by then finds its lease.                                                *)
S6 == [][HasLease(pool) /\ applied' >= pool.deadline => ~Holds(pool.holder)]_vars

(* Liveness, as a bound: in a stable phase, a pool that could have a       *)
(* primary has one within an interval, one more if a process has to prove  *)
(* that it is alive, and one and a half (rounded up: two) for each dead    *)
(* instance.                                                               *)
\* In a stable phase nothing fails, and each live process checks in once per tick. Only the stable
\* configurations have one. S7 fails in stable-restart without ProveAlive, and in the other four without
\* ReplaceDesignated. No stable phase follows two simultaneous processes of one instance: the replaced process is
\* no candidate, even if it is the only one alive.
DeadInstances == {i \in Instances : \A p \in Processes : p[1] = i => ~Alive(p)}
S7 == idle <= 1 + Cardinality(Restartable) + 2 * Cardinality(DeadInstances)

(* A new primary sees every confirmed write: a process that holds a lease  *)
(* has the latest checkpoints.                                             *)
S9 == \A p \in Processes : Holds(p) => p \in upToDate.procs

-----------------------------------------------------------------------------
(* For TLC. Only differences of times and of epochs decide anything, so    *)
(* states that differ by a shift are equal, and the search is finite.      *)

Age(t) == Min(now - t, MaxDelay + 1)
Lag(epoch) == epochs - epoch
InTransit(kind, p) ==
  {m \in net : IF kind = "checkIn" THEN m.kind = kind /\ m.from = p ELSE m.kind # "checkIn" /\ m.to = p}
AgeIf(relevant, t) == IF relevant THEN Age(t) ELSE MaxDelay + 1
Shifted(S) == {[m EXCEPT !.at = Age(@), !.epoch = IF m.kind = "checkIn" THEN Min(Lag(@), 1) ELSE Lag(@)] : m \in S}
\* The view also drops what can no longer matter, such as a seq when no older message is in transit.
View ==
  <<reading - applied, IF stable THEN 0 ELSE waited, gain, ttl, cap, stable, idle,
    [pool EXCEPT !.deadline = IF BlocksGrants(pool) THEN @ - applied ELSE 0,
                 !.epoch = IF HasLease(pool) THEN Lag(@) ELSE 0],
    [i \in Instances |-> [members[i] EXCEPT
      !.seq = AgeIf(\E m \in InTransit("checkIn", members[i].current) : m.at <= members[i].seq, @),
      !.seen = IF Has("timely") THEN Min(applied - @, Interval + Grace + 1) ELSE 0,
      !.electable = Has("timely") /\ @]],
    [p \in Processes |-> [procs[p] EXCEPT
      !.until = IF Holds(p) THEN @ - now ELSE 0,
      !.sent = IF @ = now THEN 1 ELSE 0,
      !.ignoreBefore = AgeIf(\E m \in InTransit("checkIn", p) \cup InTransit("response", p) :
                               m.at < procs[p].ignoreBefore, @),
      !.epoch = IF \E m \in InTransit("response", p) : m.epoch < epochs THEN Lag(@) ELSE Min(Lag(@), 1)]],
    Shifted(net),
    IF Has("reload") /\ HasLease(pool) /\ pool.holder \in members[pool.holder[1]].dead THEN Age(replacedSeq) ELSE 0,
    IF Has("checkpoints") THEN <<{p \in upToDate.procs : Holds(p)}, Shifted(upToDate.responses \cap net)>> ELSE 0,
    AgeIf(\E m \in InTransit("checkIn", pool.holder) : m.at <= grant.at, grant.at)>>
InstanceSymmetry == Permutations(Instances)

-----------------------------------------------------------------------------
(* Witnesses. Each is violated, or the model lacks the event.              *)

\* A handover finishes: the designated successor is granted (11 steps).
NoHandover == [][~(pool.state = "designated" /\ grant'.epoch > grant.epoch /\ grant'.to = pool.holder)]_vars
\* A drain is cancelled and the primary stays (4 steps).
NoCancelledDrain == [][~(pool.state = "draining" /\ pool'.state = "held" /\ pool'.epoch = pool.epoch)]_vars
\* A leader change forgets time while the lease is held (4 steps).
NoForgottenTime == [][~(HasLease(pool) /\ reading' < reading)]_vars
\* A new leader counts time that its predecessor has not counted, while the lease is held (5 steps).
NoCountedElection == [][~(HasLease(pool) /\ now' = now /\ reading' > reading)]_vars
\* A lease expires and another is granted (8 steps).
NoExpiry == [][~(HasLease(pool) /\ applied' >= pool.deadline /\ grant'.epoch > grant.epoch)]_vars
\* A check-in comes after a later one (3 steps).
NoStaleCheckIn == [][~\E m \in net \ net' : m.kind = "checkIn" /\ SenderCheck(m) = "stale"]_vars
\* A restarted instance ends its dead predecessor's lease (6 steps).
NoSupersededGrant ==
  [][~(HasLease(pool) /\ grant'.epoch > grant.epoch /\ pool.holder \in Predecessors(grant'.to)
       /\ applied' < pool.deadline)]_vars
\* A second process proves itself and replaces the one that holds the lease (10 steps).
NoRivalProcess == [][~\E i \in Instances : /\ members[i].current # None /\ Holds(members[i].current)
                                           /\ members'[i].current \notin {None, members[i].current}]_vars
\* A replaced process ends its lease before the deadline (13 steps).
NoReload == [][~(HasLease(pool) /\ pool.holder \in members[pool.holder[1]].dead /\ ~HasLease(pool')
                 /\ applied' < pool.deadline /\ procs[pool.holder].life = "alive")]_vars
\* A deleted pool grants again, after its deadline (10 steps).
NoDeletedLease == [][~(pool.state = "quiet" /\ grant'.epoch > grant.epoch)]_vars
\* In a stable phase a pool waits for a dead designated instance (16 steps).
NoWaitForDeadDesignated == idle < 2
=============================================================================
