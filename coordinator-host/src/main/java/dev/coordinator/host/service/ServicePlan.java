package dev.coordinator.host.service;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a group that has passed its inspection is started and stopped.
 *
 * @param members in the order of their start
 */
public record ServicePlan(ServiceGate gate, List<MemberPlan> members) {

    public ServicePlan {
        members = List.copyOf(members);
    }

    /** In the order of their start. */
    public List<GatedUnit> units() {
        return members.stream()
                .flatMap(member -> member.units().stream())
                .distinct()
                .toList();
    }

    /** systemctl queues one stop after the other. A unit waits for a later one only if that stop is already queued. */
    public List<String> unitsToStop() {
        return units().reversed().stream().map(GatedUnit::name).toList();
    }

    /**
     * The unit of a project, and the units that stop before it; empty without a project. As soon as the stop of its slice is
     * queued, systemd sends TERM to all containers. Docker takes that for a crash, and its restart blocks Compose for 30 s.
     */
    public List<String> unitsToStopBeforeSlice() {
        if (members.stream().noneMatch(each -> each.member().isProject())) {
            return List.of();
        }
        return unitsToStop().stream()
                .takeWhile(unit -> !unit.endsWith(".slice"))
                .toList();
    }

    /** Together they have all its processes. */
    public List<Path> cgroups() {
        return units().stream().flatMap(unit -> unit.cgroup().stream()).toList();
    }

    /** Those that are members, and those that would start one. */
    public List<String> sockets() {
        return Stream.concat(
                        unitsToStop().stream().filter(unit -> unit.endsWith(".socket")),
                        members.stream().flatMap(member -> member.sockets().stream()))
                .toList();
    }

    /** Empty unless it has a container. It has at most one. */
    public List<String> engineStop() {
        return members.stream().flatMap(member -> member.engineStop().stream()).toList();
    }

    /** Returns the last command of a stop, given that for the addresses. Each may be empty. */
    public List<String> lastStop(List<String> ofAddresses) {
        List<String> command = ofAddresses;
        for (MemberPlan plan : members) {
            command = plan.member().lastStop(command);
        }
        return command;
    }

    /** How long the members may take to stop, one after the other; empty: without a limit. */
    public Optional<Duration> stopTimeout() {
        return members.stream()
                .map(MemberPlan::stopTimeout)
                .reduce(Optional.of(Duration.ZERO), (sum, next) -> sum.flatMap(time -> next.map(time::plus)));
    }

    public boolean hasProcess() {
        return units().stream().anyMatch(GatedUnit::hasProcess);
    }

    /** The processes that the members {@linkplain MemberPlan#processIds list}. */
    public List<Long> processIds() {
        return members.stream()
                .flatMap(member -> member.processIds().stream().flatMap(String::lines))
                .map(Long::valueOf)
                .toList();
    }

    public StartLimits startLimits() {
        return StartLimits.of(members);
    }

    /** Starts the members behind the open gate, each when the one before it is ready. */
    public void start() throws IOException {
        for (int index = 0; index < members.size(); index++) {
            start(index);
        }
    }

    /** Starts one member. Unless it is the last, it is ready afterwards. */
    public void start(int index) throws IOException {
        MemberPlan plan = members.get(index);
        plan.member().start(plan, index == members.size() - 1);
    }
}
