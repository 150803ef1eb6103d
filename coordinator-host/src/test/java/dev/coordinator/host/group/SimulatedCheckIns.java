package dev.coordinator.host.group;

import com.google.common.collect.Comparators;
import dev.coordinator.host.group.GroupEffect.PublishReport;
import dev.coordinator.host.group.GroupFacts.LeaseOwner;
import dev.coordinator.host.group.GroupFacts.PoolFacts;
import dev.coordinator.host.group.PoolSetup.HostRank;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.PoolShare;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.WorkFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** What the client library does for one process of coordctl: it checks in when that is due, and after each change. */
final class SimulatedCheckIns {

    private static final Duration LONGEST_REST = Duration.ofSeconds(15);

    /** The epoch that it holds, or 0. */
    long epoch;

    private final SimulatedPool pool;
    private final String id;
    private final HostRank rank;
    private final int incarnation;

    private Optional<PublishReport> report = Optional.empty();
    private Optional<PublishReport> delivered = Optional.empty();
    private Optional<CommandResult.CheckInResult> response = Optional.empty();
    private Duration due = Duration.ZERO;
    private Duration leaseEnd = Duration.ZERO;
    private Duration restEnd = Duration.ZERO;
    private Duration nextRest = Duration.ofSeconds(1);
    private String restReason = "";
    private long seq;
    private long highestEpoch;
    private boolean releases;

    SimulatedCheckIns(SimulatedPool pool, String id, HostRank rank, int incarnation) {
        this.pool = pool;
        this.id = id;
        this.rank = rank;
        this.incarnation = incarnation;
    }

    SimulatedCheckIns restarted() {
        return new SimulatedCheckIns(pool, id, rank, incarnation + 1);
    }

    void publish(PublishReport latest) {
        report = Optional.of(latest);
        checkInSoon();
    }

    PublishReport delivered() {
        return delivered.orElseThrow();
    }

    void checkInSoon() {
        due = pool.now;
    }

    boolean mayWork() {
        return holdsLease()
                && isElectable()
                && response.filter(last -> last.role() != Role.PRIMARY).isEmpty();
    }

    private boolean holdsLease() {
        return epoch != 0 && pool.now.compareTo(leaseEnd) < 0;
    }

    private boolean isElectable() {
        return report.flatMap(PublishReport::veto).isEmpty() && pool.now.compareTo(restEnd) >= 0;
    }

    void workHasStopped(Optional<String> failure) {
        epoch = 0;
        releases = failure.isPresent();
        if (failure.isPresent()) {
            restReason = failure.get();
            restEnd = pool.now.plus(nextRest);
            nextRest = Comparators.min(LONGEST_REST, nextRest.multipliedBy(2));
        }
        checkInSoon();
    }

    /** Returns whether it has delivered a new report. */
    boolean tick(boolean isConnected) {
        if (pool.now.compareTo(due) < 0 && !pool.now.equals(restEnd)) {
            return false;
        }
        if (!isConnected) {
            response = Optional.empty();
            return false;
        }
        CommandResult.CheckInResult result = (CommandResult.CheckInResult) pool.decide(checkIn());
        response = Optional.of(result);
        boolean isNew = !delivered.equals(report);
        delivered = report;
        releases = false;
        due = pool.now.plusMillis(result.nonce() != 0 ? 0 : result.next().delayMillis(pool.random::nextDouble));
        long granted = result.validity().epoch().map(LeaseEpoch::number).orElse(0L);
        if (granted > highestEpoch && epoch == 0) {
            epoch = granted;
            highestEpoch = granted;
        }
        if (granted == epoch) {
            leaseEnd = pool.now.plusMillis(result.validity().validMillis());
        }
        return isNew;
    }

    private Command checkIn() {
        List<ReportedProblem> problems = new ArrayList<>();
        report.ifPresent(latest -> {
            latest.failedTerm().ifPresent(text -> problems.add(new ReportedProblem(ProblemKind.TERM_FAILED, text)));
            latest.refusal().ifPresent(text -> problems.add(new ReportedProblem(ProblemKind.START_REFUSED, text)));
            latest.partsDown().forEach(text -> problems.add(new ReportedProblem(ProblemKind.PART_DOWN, text)));
            latest.doubts().forEach(text -> problems.add(new ReportedProblem(ProblemKind.START_DOUBTED, text)));
        });
        return new Command.CheckIn(
                SimulatedPool.NAME,
                InstanceId.of(id),
                new IncarnationId(incarnation),
                incarnation > 1 ? List.of(new IncarnationId(incarnation - 1)) : List.of(),
                response.map(CommandResult.CheckInResult::nonce).orElse(0L),
                ++seq,
                attributes(),
                Command.ReportedEpoch.of(epoch),
                releases,
                true,
                Optional.empty(),
                0,
                new ReportedJobs(List.of(), List.of(), problems),
                PoolShare.NO_ACCOUNT);
    }

    private InstanceAttributes attributes() {
        String reason = isElectable() ? "" : report.flatMap(PublishReport::veto).orElse(restReason);
        long startedEpoch = report.map(PublishReport::startedEpoch).orElse(0L);
        List<WorkFacts.BrokenPart> failing = report.stream()
                .flatMap(latest -> latest.failingParts().stream())
                .map(part -> new WorkFacts.BrokenPart(false, part.name(), part.reason()))
                .toList();
        Map<String, String> labels = Map.of("site", rank.site());
        return new InstanceAttributes(
                        isElectable(), reason, rank.priority(), "", new TreeMap<>(labels), Info.NONE, 0, WorkFacts.NONE)
                .withWork(new WorkFacts(OptionalLong.of(startedEpoch), Optional.empty(), failing));
    }

    PoolFacts facts() {
        String primary = response.flatMap(CommandResult.CheckInResult::primary)
                .map(view -> view.instance().value())
                .orElse("");
        boolean hasSuccessor =
                response.filter(last -> !last.nextInLine().isEmpty()).isPresent();
        return new PoolFacts(owner(primary), primary, leaseEnd.minus(pool.now), hasSuccessor, delivered.equals(report));
    }

    private LeaseOwner owner(String primary) {
        if (holdsLease()) {
            return LeaseOwner.THIS_HOST;
        }
        if (response.isEmpty() || primary.equals(id)) {
            return LeaseOwner.UNKNOWN;
        }
        return primary.isEmpty() ? LeaseOwner.NO_HOST : LeaseOwner.ANOTHER_HOST;
    }
}
