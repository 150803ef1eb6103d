package dev.coordinator.host.service;

import java.time.Duration;
import java.util.List;

/**
 * How long the start of a group may take.
 *
 * @param inspection the one just before the start
 * @param commands for each member, the command that starts it
 * @param whole the sum of the members' start timeouts. A unit can ask systemd for more, so this only limits a wait
 */
public record StartLimits(Duration inspection, List<Duration> commands, Duration whole) {

    private static final Duration USUAL_INSPECTION = Duration.ofMinutes(10);

    static StartLimits of(List<MemberPlan> members) {
        Duration inspection = members.stream()
                .filter(each -> each.member().isProject())
                .map(MemberPlan::startTimeout)
                .findFirst()
                .orElse(USUAL_INSPECTION);
        return new StartLimits(
                inspection,
                members.stream().map(StartLimits::ofCommand).toList(),
                members.stream().map(MemberPlan::startTimeout).reduce(Duration.ZERO, Duration::plus));
    }

    /** Only systemd knows when the start of a unit is overdue: it may wait for other units, or extend its timeout. */
    private static Duration ofCommand(MemberPlan plan) {
        return plan.member().slice().isPresent() ? plan.startTimeout() : UnitControl.START_LIMIT;
    }
}
