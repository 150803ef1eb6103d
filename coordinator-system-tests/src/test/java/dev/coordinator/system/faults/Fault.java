package dev.coordinator.system.faults;

import java.util.Set;

/**
 * Faults of a run. Each asserts that it has taken effect. One that names the leader hits another node if an earlier
 * fault of the same step has left no leader.
 */
enum Fault {
    /** Wall clocks of all nodes jump by up to two hours. */
    CLOCK_JUMP(Kind.BACKGROUND, 2, NodeFaults::jumpClocks, Ability.CLOCKS),
    /** Clocks of all nodes run too fast or too slow, within the safety margin. */
    CLOCK_DRIFT(Kind.BACKGROUND, 2, NodeFaults::driftClocks, Ability.CLOCKS),
    /** Up to 100 ms in each direction between all nodes, with reordering. */
    DELAY(Kind.BACKGROUND, 1, NetworkFaults::delay, Ability.NETWORK),
    CONNECTION_STORM(Kind.BACKGROUND, 1, NetworkFaults::storm),
    /** Only with TLS. */
    CERTIFICATE_RELOAD(Kind.BACKGROUND, 2, Procedures::reloadCertificates),

    FREEZE_PRIMARY(Kind.CLIENT, 1, ClientFaults::freeze),
    KILL_PRIMARY(Kind.CLIENT, 2, ClientFaults::kill),
    ISOLATE_PRIMARY(Kind.CLIENT, 1, ClientFaults::isolate, Ability.NETWORK),

    /** The primary is killed, and stays dead during the step. Its agent must report that. */
    CRASH_PRIMARY(Kind.AGENT, 4, AgentFaults::crash),
    /** The primary is killed and started at once, so the agent's report competes with the state directory. */
    RESTART_PRIMARY(Kind.AGENT, 4, AgentFaults::restart),
    /** The agent of the primary is dead until another client has taken over. */
    KILL_AGENT(Kind.AGENT, 6, AgentFaults::killAgent),
    FREEZE_AGENT(Kind.AGENT, 4, AgentFaults::freezeAgent),
    /** Both start again at once. The state directory must end the old lease. */
    KILL_AGENT_AND_PRIMARY(Kind.AGENT, 6, AgentFaults::killAgentAndPrimary),
    /** The primary lives, and all its connections to the agent are closed. */
    CLOSE_SOCKETS(Kind.AGENT, 2, AgentFaults::closeSockets, Ability.SOCKETS),
    /** While the agent is frozen, the primary is killed, and starts again with the same process id. */
    REUSE_PROCESS_ID(Kind.AGENT, 5, AgentFaults::reuseProcessId, Ability.NETWORK, Ability.PROCESS_IDS),
    /** A fork of the primary has its sockets and locks, and exits in order while the primary lives. */
    FORK_EXITS(Kind.AGENT, 2, AgentFaults::forkAndEndChild, Ability.PYTHON),
    /** The primary forks and is killed. The agent must report that, although the sockets stay open. */
    FORK_OUTLIVES_PRIMARY(Kind.AGENT, 7, AgentFaults::forkAndKillParent, Ability.PYTHON),

    /** From the other nodes. Clients reach it. */
    ISOLATE_LEADER(Kind.NETWORK, 2, NetworkFaults::isolateLeader, Ability.NETWORK),
    /** A minority with the leader is cut off, and the primary reaches only that side. */
    SPLIT(Kind.NETWORK, 2, NetworkFaults::split, Ability.NETWORK),
    /** A minority with the leader exchanges no packet with any node or client. */
    SILENT_MINORITY(Kind.NETWORK, 2, NetworkFaults::silenceMinority, Ability.NETWORK),
    /** One way: the leader receives nothing from the other nodes. */
    DEAF_LEADER(Kind.NETWORK, 2, NetworkFaults::deafenLeader, Ability.NETWORK),
    /** One way: the other nodes receive nothing from the leader. */
    MUTE_LEADER(Kind.NETWORK, 2, NetworkFaults::muteLeader, Ability.NETWORK),
    /** Two halves that both reach one more node. */
    BRIDGE(Kind.NETWORK, 2, NetworkFaults::bridge, Ability.NETWORK),
    /** Only with five nodes: each reaches its two neighbours, and so another majority. */
    RING(Kind.NETWORK, 2, NetworkFaults::ring, Ability.NETWORK),
    /** Grey failure: the leader's small packets arrive, and its larger ones don't. */
    GREY_LEADER(Kind.NETWORK, 2, NetworkFaults::loseLargePackets, Ability.NETWORK),
    /** The links of the leader lose 10 to 40 % of their packets. */
    LOSS(Kind.NETWORK, 2, NetworkFaults::losePackets, Ability.NETWORK),
    ISOLATE_ALL(Kind.NETWORK, 3, NetworkFaults::isolateAll, Ability.NETWORK),

    KILL_LEADER(Kind.NODE, 5, NodeFaults::killLeader),
    KILL_FOLLOWER(Kind.NODE, 5, NodeFaults::killFollower),
    KILL_ALL(Kind.NODE, 10, NodeFaults::killAll),
    FREEZE_LEADER(Kind.NODE, 1, NodeFaults::freezeLeader),
    FREEZE_MAJORITY(Kind.NODE, 2, NodeFaults::freezeMajority),
    SLOW_DISK(Kind.NODE, 4, stage -> NodeFaults.holdThreads(stage, Sickness.SLOW_DISK)),
    HUNG_DISK(Kind.NODE, 4, stage -> NodeFaults.holdThreads(stage, Sickness.HUNG_DISK)),
    BLOCKED_APPLY_THREAD(Kind.NODE, 4, stage -> NodeFaults.holdThreads(stage, Sickness.BLOCKED_APPLY_THREAD)),
    FULL_DISK(Kind.NODE, 8, DiskFaults::fill, Ability.DISKS),
    /** Every access fails with an I/O error. */
    FAILING_DISK(Kind.NODE, 5, DiskFaults::fail, Ability.DISKS),
    /** Of all nodes at once: what was not synced is lost. */
    POWER_CUT(Kind.NODE, 10, DiskFaults::cutPower, Ability.DISKS),

    BLOCKED_OUTPUT(Kind.PROCEDURE, 2, NodeFaults::blockOutput),
    /** Bytes in the middle of the log are flipped. The node must refuse to start, and is replaced. */
    DAMAGED_FILE(Kind.PROCEDURE, 12, DiskFaults::damage),
    /** The node must refuse to start, and is replaced. */
    WIPED_DISK(Kind.PROCEDURE, 12, DiskFaults::wipe),
    /** The disk is reset to an earlier state. The node catches up, or stops and is replaced. */
    RESTORED_DISK(Kind.PROCEDURE, 10, DiskFaults::restore),
    /** Each sync of the followers needs a second, and the leader is killed. They must elect another. */
    SLOW_ELECTION(Kind.PROCEDURE, 15, NodeFaults::electOnSlowDisks),
    LEADERSHIP_TRANSFER(Kind.PROCEDURE, 2, Procedures::transferLeadership),
    /** The leader is removed, and added again without data. */
    MEMBERSHIP_CHANGE(Kind.PROCEDURE, 10, Procedures::removeAndAdd),
    /** Node by node, with this release. */
    ROLLING_RESTART(Kind.PROCEDURE, 15, Procedures::roll),

    /** Node by node, with the release of {@code -Dupgrade.from}. */
    ROLLING_DOWNGRADE(Kind.ON_REQUEST, 15, Procedures::rollBack),
    /** Only the leader restarts with this release, so that the releases are mixed. */
    UPGRADE_LEADER(Kind.ON_REQUEST, 5, Procedures::upgradeLeader),
    /** Each node in turn leads, is frozen until another one leads, and takes the leadership back. */
    ELECTIONS_IN_A_ROW(Kind.ON_REQUEST, 20, NodeFaults::electInARow),
    /** A follower is dead for the time of the step. It gets the leadership as soon as it runs again. */
    RESTARTED_NODE_LEADS(Kind.ON_REQUEST, 10, NodeFaults::electRestartedNode),
    FINALIZE_UPGRADE(Kind.ON_REQUEST, 1, Procedures::finalizeUpgrade),
    /** Moves the leadership to each node, and notes the response times at all of them. */
    LEADER_AT_EACH_NODE(Kind.ON_REQUEST, 30, Procedures::leadFromEachNode),
    /** A site is cut off, and then the slow link between the other two loses packets. */
    SITE_LOSS(Kind.ON_REQUEST, 20, stage -> stage.siteLoss().inject(stage), Ability.NETWORK),
    /** Three times the check-ins that the cluster can answer. */
    OVERLOAD(Kind.ON_REQUEST, 30, Overload::begin);

    /** A step has at most one fault of each kind, and begins them in this order. */
    enum Kind {
        /** All nodes must continue to serve. */
        BACKGROUND,
        /** Hits the process that is primary of the contested pool. Another must take over. */
        CLIENT,
        /** Needs {@link Plan.Option#AGENTS}, and isn't combined with the kind above. Hits a primary or its agent. */
        AGENT,
        NETWORK,
        NODE,
        /** Needs a working cluster, so it isn't combined with the two kinds above. */
        PROCEDURE,
        /** A procedure that no seed draws. */
        ON_REQUEST
    }

    /** Begins a fault, and returns what ends it. */
    interface Injector {
        AutoCloseable inject(Stage stage) throws Exception;
    }

    /** End of a fault that leaves nothing to undo, except for starting nodes. */
    static final AutoCloseable NOTHING = () -> {};

    final Kind kind;

    /** Rough time to begin it and to recover. */
    final int seconds;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    final Injector injector;

    @SuppressWarnings("ImmutableEnumChecker")
    final Set<Ability> needs;

    Fault(Kind kind, int seconds, Injector injector, Ability... needs) {
        this.kind = kind;
        this.seconds = seconds;
        this.injector = injector;
        this.needs = Set.of(needs);
    }

    boolean needsDebugger() {
        return this == SLOW_DISK || this == HUNG_DISK || this == BLOCKED_APPLY_THREAD || this == SLOW_ELECTION;
    }
}
