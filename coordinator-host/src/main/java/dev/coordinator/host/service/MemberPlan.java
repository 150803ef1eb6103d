package dev.coordinator.host.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a member that has passed its inspection is started and stopped.
 *
 * @param units in the order of their start
 * @param sockets that would start it
 * @param engineStop asks its engine to stop a container; otherwise empty
 * @param startTimeout how long systemd or coordctl lets it take to start
 * @param stopTimeout how long systemd or the engine lets it take to stop; empty: without a limit
 * @param hasOwnStopTimeout whether that time was set for this member
 */
public record MemberPlan(
        GroupMember member,
        List<GatedUnit> units,
        List<String> sockets,
        List<String> engineStop,
        Duration startTimeout,
        Optional<Duration> stopTimeout,
        boolean hasOwnStopTimeout) {

    public MemberPlan {
        units = List.copyOf(units);
        sockets = List.copyOf(sockets);
        engineStop = List.copyOf(engineStop);
    }

    /** For a member that starts at once. */
    MemberPlan(GroupMember member, List<GatedUnit> units, Duration stopTimeout) {
        this(member, units, List.of(), List.of(), Duration.ZERO, Optional.of(stopTimeout), false);
    }

    /** Whether it has a process, or needs none. */
    public boolean isAlive() {
        return needsNoProcess() || member.livesOutsideGate() || units.stream().anyMatch(GatedUnit::hasProcess);
    }

    /** The service of a timer, while that has a process. It reads only files of the kernel. */
    public Optional<String> runningJob() {
        return units.stream()
                .filter(unit -> unit.isOnDemand() && member.subject().endsWith(".timer") && unit.hasProcess())
                .map(GatedUnit::name)
                .findFirst();
    }

    /** True for a timer or socket. */
    public boolean needsNoProcess() {
        return units.stream().anyMatch(unit -> unit.cgroup().isEmpty());
    }

    /** The kernel's list of its processes, if it is a single unit whose own cgroup has any. */
    public Optional<String> processIds() {
        return units.size() == 1 ? units.getFirst().cgroup().flatMap(CgroupTree::processIds) : Optional.empty();
    }
}
