package dev.coordinator.host.install;

import dev.coordinator.common.work.GroupSighting;
import dev.coordinator.common.work.GroupSighting.SightedState;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.ServicePlan;
import dev.coordinator.host.service.ServiceState;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Look at a group that was started without a lease. No cluster has its report, so this asks the members. */
final class ForcedStartLook implements Supplier<GroupSighting> {

    /** A service that crashes at its start seems to run for a moment. */
    private static final Duration STEADY = Duration.ofSeconds(2);

    private final ServicePlan plan;
    private final Time time;

    /** The parts that have crashed since their members were last ready. */
    private final Map<String, MemberPlan> crashed = new TreeMap<>();

    private long lastUnreadyNanos;

    ForcedStartLook(ServicePlan plan, Time time) {
        this.plan = plan;
        this.time = time;
        this.lastUnreadyNanos = time.nanoTime();
    }

    @Override
    public GroupSighting get() {
        boolean wasSteady = time.since(lastUnreadyNanos).compareTo(STEADY) >= 0;
        boolean isReady = true;
        List<String> down = new ArrayList<>();
        for (MemberPlan each : plan.members()) {
            ServiceState state = stateOf(each);
            isReady &= state.isReady();
            down.addAll(state.partsDown());
            state.runs().stream()
                    .filter(part ->
                            part.ended().stream().anyMatch(run -> run.crash().isPresent()))
                    .forEach(part -> crashed.put(part.subject(), each));
            if (state.isReady()) {
                crashed.values().removeIf(each::equals);
            }
            if (state.hasEnded()) {
                down.add(each.member().subject() + " doesn't run (" + state.detail() + ")");
            }
        }
        crashed.keySet().forEach(part -> down.add(part + " has crashed"));
        if (isReady && down.isEmpty()) {
            return new GroupSighting(wasSteady ? SightedState.RUNNING : SightedState.STARTING, "");
        }
        lastUnreadyNanos = time.nanoTime();
        return new GroupSighting(
                down.isEmpty() ? SightedState.STARTING : SightedState.PART_DOWN,
                String.join("; ", down),
                plan.startLimits().whole());
    }

    private static ServiceState stateOf(MemberPlan plan) {
        try {
            return plan.member().state();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
