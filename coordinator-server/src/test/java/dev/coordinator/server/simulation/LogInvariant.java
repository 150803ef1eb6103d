package dev.coordinator.server.simulation;

import dev.coordinator.lease.StateSnapshot;
import java.util.List;

/**
 * Invariant that must hold after every {@link AppliedCommand}. Each keeps its own history, taken from responses and not
 * from the state.
 */
interface LogInvariant extends Rule {

    void check(AppliedCommand appliedCommand);

    /** The cluster was lost and another continues. Only the invariants of {@link #lasting} are notified. */
    default void recovered(RestoredCluster restored) {}

    /** Invariants that hold across a recovery, new for one run. */
    static List<LogInvariant> lasting() {
        return List.of(
                new ClusterTimeIsNeverFast(),
                new EpochsOnlyRise(),
                new HandlesAndNoncesAreUnique(),
                new NothingIsGrantedAfterARestore(),
                new EvictedIncarnationsStayEnded(),
                new DualClaimsAreTrue(),
                new ForeignClaimsAreRecorded());
    }

    /** Invariants that hold within one cluster, new for a cluster that starts with that state. */
    static List<LogInvariant> ofOneCluster(StateSnapshot begins, CoverageReport coverageReport) {
        return List.of(
                new TimestampsFollowTheClock(coverageReport),
                new OneLeaseAtATime(),
                new ForeignEpochsAreNotAdopted(),
                new NoLeaseEndsEarly(),
                new FailedTermsAreNotPlanned(),
                new DeadlinesNeverMoveEarlier(),
                new OverdueLeasesExpire(),
                new OnlyResponsesMakePrimaries(),
                new ResponsesMatchTheLease(),
                new StaleSequencesChangeNothing(),
                new RejectionsChangeNothing(),
                new EndingALeaseMakesNoPrimary(),
                new YieldingInstancesRankLast(begins),
                new IncarnationsProveThemselves(),
                new EndedIncarnationsStayEnded(),
                new NoDesignationWhileHeld(),
                new OnlyCandidatesOnTimeAreChosen(),
                new NoFreshCandidateIsOverlooked(),
                new BootstrapWaits(),
                new DeletedNamesGrantNothing(),
                new PausedPoolsMakeNoAutomaticMove(),
                new CordonedAreNotChosen(),
                new ScheduledSwitchoversRunOnce(),
                new HandoversEnd(),
                new ForecastsComeTrue(coverageReport),
                new PrimariesSeeConfirmedWrites(begins, coverageReport),
                new ReloadsHandOver(coverageReport),
                new InstancesAreConserved(),
                new NoDeadlineIsMissed());
    }
}
