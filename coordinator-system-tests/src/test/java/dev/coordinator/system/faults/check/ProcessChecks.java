package dev.coordinator.system.faults.check;

import static java.util.stream.Collectors.groupingBy;

import dev.coordinator.system.faults.check.Event.Began;
import dev.coordinator.system.faults.check.Event.Change;
import dev.coordinator.system.faults.check.Event.ClientCheckIn;
import dev.coordinator.system.faults.check.Event.Ended;
import dev.coordinator.system.faults.check.Event.Exchange;
import dev.coordinator.system.faults.check.Event.Killed;
import dev.coordinator.system.faults.check.Event.Watched;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks that no lease of a living process ends early. A frozen primary shows no overlap, and neither does one that
 * stops in time after its lease was taken away.
 */
final class ProcessChecks {

    static final String REPORTED = "CHANGE_CAUSE_PROCESS_DIED";
    static final String SUPERSEDED = "CHANGE_CAUSE_SUPERSEDED";

    /** Causes that declare a run as ended. No client of a fault run leaves. */
    private static final Set<String> DEATHS =
            Set.of(REPORTED, SUPERSEDED, "CHANGE_CAUSE_LEFT", "CHANGE_CAUSE_WORK_FAILED");

    private static final long NEVER = Long.MAX_VALUE;

    private ProcessChecks() {}

    static List<String> earlyEnds(History history) {
        List<String> violations = new ArrayList<>(falseDeaths(history));
        violations.addAll(earlySuccessors(history));
        return violations;
    }

    /** The cluster ends the lease of a run for its death only after its process was killed. */
    private static List<String> falseDeaths(History history) {
        List<String> violations = new ArrayList<>();
        Map<Long, List<ClientCheckIn>> leases = answersByEpoch(history);
        for (Change end : leaseEnds(history)) {
            List<ClientCheckIn> answers = leases.get(end.epoch());
            if (answers != null && DEATHS.contains(end.cause())) {
                long killed = killedAt(history, answers.get(0));
                if (killed == NEVER || committedBy(history, end) < killed) {
                    violations.add(
                            end + ", but the process of " + answers.get(0).instance() + " was alive");
                }
            }
        }
        return violations;
    }

    /** Whatever cause the cluster gives: a successor follows only when the work, the process or the lease has ended. */
    private static List<String> earlySuccessors(History history) {
        List<String> violations = new ArrayList<>();
        Map<Long, List<ClientCheckIn>> leases = answersByEpoch(history);
        Map<Long, List<Ended>> stops = history.all(Ended.class).stream().collect(groupingBy(Ended::epoch));
        for (Began began : history.all(Began.class)) {
            List<ClientCheckIn> answers = leases.get(began.epoch());
            if (answers == null) {
                continue;
            }
            long promised = answers.stream()
                    .mapToLong(answer -> answer.sent() + answer.valid().toNanos())
                    .max()
                    .orElseThrow();
            long stopped = earliest(
                    stops.getOrDefault(began.epoch(), List.of()).stream().mapToLong(Ended::at));
            long free = earliest(LongStream.of(promised, stopped, killedAt(history, answers.get(0))));
            leases.values().stream()
                    .map(later -> later.get(0))
                    .filter(grant -> grant.pool().equals(began.pool()) && grant.epoch() > began.epoch())
                    .filter(grant -> !grant.instance().equals(began.instance()) && grant.received() < free)
                    .forEach(grant -> violations.add("%s came while %s was alive, and had epoch %d until %d"
                            .formatted(grant, began.instance(), began.epoch(), free)));
        }
        return violations;
    }

    /** The instances whose leases have ended for this cause, once per lease. */
    static List<String> holdersEndedBy(String cause, History history) {
        Map<Long, List<ClientCheckIn>> leases = answersByEpoch(history);
        return leaseEnds(history).stream()
                .filter(end -> end.cause().equals(cause))
                .flatMap(end ->
                        leases.getOrDefault(end.epoch(), List.of()).stream().limit(1))
                .map(ClientCheckIn::instance)
                .toList();
    }

    private static List<Change> leaseEnds(History history) {
        return history.all(Watched.class).stream()
                .map(Watched::change)
                .filter(Change::endsLease)
                .distinct()
                .toList();
    }

    private static Map<Long, List<ClientCheckIn>> answersByEpoch(History history) {
        return history.answersToClients().stream()
                .filter(answer -> answer.epoch() > 0)
                .collect(groupingBy(ClientCheckIn::epoch));
    }

    /** Until when the process that has sent a check-in was certainly alive. An instance has one process at a time. */
    private static long killedAt(History history, ClientCheckIn checkIn) {
        return earliest(history.all(Killed.class).stream()
                .filter(killed -> killed.instance().equals(checkIn.instance()) && killed.until() > checkIn.sent())
                .mapToLong(Killed::from));
    }

    /** A watch may lag. The first response from the same or a later log entry gives a closer bound. */
    private static long committedBy(History history, Change change) {
        return earliest(Stream.<Exchange>concat(history.answers().stream(), history.answersToClients().stream())
                .filter(answer -> answer.index() >= change.index())
                .mapToLong(Exchange::received));
    }

    private static long earliest(LongStream times) {
        return times.min().orElse(NEVER);
    }
}
