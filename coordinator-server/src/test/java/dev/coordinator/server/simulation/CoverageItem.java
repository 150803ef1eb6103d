package dev.coordinator.server.simulation;

/** Event that is counted over many runs. */
enum CoverageItem {
    CHECK_INS("check-ins sent"),
    ENTRIES("entries committed"),
    COMMANDS("commands decided"),
    RESPONSES("responses received"),

    ELECTIONS("leaders elected"),
    ENTRIES_LOST("entries appended and never committed"),
    OUTCOMES_UNKNOWN("commands whose outcome stayed unknown"),
    NODE_CRASHES("nodes crashed"),
    NODE_PAUSES("nodes suspended"),
    NODE_PARTITIONS("nodes cut off from one another"),
    WALL_CLOCKS_SET("nodes' wall clocks set off, by up to a quarter of an hour"),
    QUORUM_STALLS("quorums stalled for over 2 s"),
    RESTARTS_FROM_SNAPSHOT("nodes restarted from a snapshot"),
    SNAPSHOTS_INSTALLED("snapshots sent to a node that lagged"),
    COMPARED_ON_LEADERS("states compared on the node that led"),
    COMPARED_ON_FOLLOWERS("states compared on a node that followed"),
    REPLAYED("commands replayed after a snapshot"),

    RECOVERIES("clusters lost and recovered"),
    RECOVERIES_REJECTED("recoveries rejected because the wall clock was behind"),
    RECOVERIES_UNSAFE("recoveries that did not wait, all instances being stopped"),
    DECISIONS_FORGOTTEN("entries lost with a cluster"),
    LONG_LEASES_OF_LOST_CLUSTERS("primaries of a lost cluster that hold a lease for over an hour"),
    QUIET_TIMES_ENDED("quiet times that ended"),

    READS("linearizable reads answered"),
    READS_OF_FOLLOWERS("of those, by a node that followed"),
    READS_FAILED("linearizable reads that failed"),

    MESSAGES_LOST("messages lost"),
    MESSAGES_DUPLICATED("messages duplicated"),
    MESSAGES_LATE("messages delayed past later ones"),

    CLIENT_CRASHES("clients killed"),
    CLIENT_SUSPENSIONS("clients suspended"),
    CLOCKS_DRIFTING("clocks off by over half of what the margin allows"),
    SHARED_IDS("ids shared by two clients"),
    FALSE_REPORTS("false reports of an epoch"),
    SILENCED_HOLDERS("holders silenced up to their deadline"),
    OPERATOR_ACTIONS("operators' actions"),

    POOLS_BOOTSTRAPPING("pools that became BOOTSTRAPPING"),
    POOLS_VACANT("VACANT"),
    POOLS_DESIGNATED("DESIGNATED"),
    POOLS_HELD("HELD"),
    POOLS_DRAINING("DRAINING"),
    POOLS_QUIET("QUIET, created in a recovered cluster"),
    POOLS_DELETED("DELETED"),
    GRANTS("epochs granted"),
    EXPIRIES("leases expired"),
    DEADLINE_RACES("check-ins of a holder within 100 ms of its deadline"),
    DEADLINE_RACES_LOST("of those, at or after the deadline"),
    DRAINS("drains"),
    DRAINS_RENEWED("leases renewed during a drain"),
    DRAINS_CANCELLED("drains cancelled"),
    SWITCHOVERS("switchovers requested"),
    FAILBACKS("handovers for a higher priority"),
    FAILOVERS("forced failovers"),
    UNSAFE_MOVES("unsafe moves"),
    HANDOVERS("handovers completed"),
    HANDOVERS_TIMED_OUT("handovers cancelled by the drain timeout"),
    PAUSES("pauses"),
    CORDONS("cordons"),
    SCHEDULED("handovers scheduled"),
    SCHEDULED_BEGUN("of those, begun in their time"),
    SCHEDULED_DROPPED("of those, dropped"),
    SCHEDULED_TOO_LATE("dropped because they came too late"),
    EVICTIONS("processes evicted"),
    EVICTIONS_NAMED("of those, named by the operator"),
    EVICTIONS_REPEATED("evictions of a process that had ended already"),
    EVICTIONS_REJECTED("evictions rejected because another incarnation is current"),
    PRIMARIES_EVICTED("processes evicted that were primary"),
    DELETIONS("pools deleted"),
    DUPLICATES("duplicate ids diagnosed"),
    RELEASES("leases released"),
    LEASES_SUPERSEDED("leases ended by a successor that certified the holder dead"),
    DEATHS_REPORTED("leases ended by an agent that reported the holder dead"),
    RESPONSES_LOST("leases ended because the response with the grant was lost"),
    LEAVES("instances left"),
    RELOADS("leases ended by the leave of a replaced process"),
    CHECKPOINTS_WRITTEN("writes of checkpoints applied"),
    CHECKPOINTS_WITH_RELEASE("of those, with a release"),
    CHECKPOINTS_REPEATED("repeated writes confirmed and not applied again"),
    CHECKPOINTS_REJECTED("writes of checkpoints rejected"),
    CHECKPOINTS_DELIVERED("checkpoints delivered to a new primary"),
    DUAL_CLAIMS("dual claims recorded"),
    INSTANCES_TAKEN_OVER("instances taken over by a proven new process"),
    PROOFS_ASKED("new processes asked to repeat a nonce"),
    NO_SHOWS("designated instances that did not check in"),
    STALE_REJECTED("stale sequence numbers rejected"),
    INSTANCES_FORGOTTEN("instances forgotten"),
    POOLS_REMOVED("pools removed"),
    SETTINGS_CHANGED("settings changed midway"),
    BOOTSTRAPS("bootstraps waited for"),
    FORECASTS("forecasts of a successor that came true in time"),
    FORECASTS_WITH_CHANGES("of those, with a change predicted before the lease ended"),
    OUTAGES_SURVIVED("primaries that kept their lease through an outage of the cluster"),
    PRIMARIES_REPLACED("primaries killed in the stable phase and replaced in time");

    private final String description;

    CoverageItem(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }
}
