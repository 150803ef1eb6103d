package dev.coordinator.system.faults.check;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.faults.check.Event.Began;
import dev.coordinator.system.faults.check.Event.Change;
import dev.coordinator.system.faults.check.Event.CheckIn;
import dev.coordinator.system.faults.check.Event.ClientCheckIn;
import dev.coordinator.system.faults.check.Event.ClientFault;
import dev.coordinator.system.faults.check.Event.Ended;
import dev.coordinator.system.faults.check.Event.EndsWithProcess;
import dev.coordinator.system.faults.check.Event.Held;
import dev.coordinator.system.faults.check.Event.Incident;
import dev.coordinator.system.faults.check.Event.Killed;
import dev.coordinator.system.faults.check.Event.Phase;
import dev.coordinator.system.faults.check.Event.Read;
import dev.coordinator.system.faults.check.Event.Replica;
import dev.coordinator.system.faults.check.Event.Resumed;
import dev.coordinator.system.faults.check.Event.Settings;
import dev.coordinator.system.faults.check.Event.Stamp;
import dev.coordinator.system.faults.check.Event.Stored;
import dev.coordinator.system.faults.check.Event.Watched;
import dev.coordinator.system.faults.check.Event.WriteConfirmed;
import dev.coordinator.system.faults.check.Event.WriteSent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each property finds its bad histories, and accepts the nearest good ones. Times are in milliseconds. */
final class PropertyTest {

    private static final Settings POOL = new Settings("p", ofMillis(250), ofSeconds(1), false);
    private static final Settings OTHER = new Settings("q", ofMillis(250), ofSeconds(1), false);
    private static final Settings STEADY = new Settings("s", ofSeconds(1), ofSeconds(12), true);

    private static final List<Event> COMPLETE = List.of(
            phase(0, "KILL_LEADER", 0, 1),
            grant(0, 10, "a", 1),
            grant(1_000, 1_010, "b", 2),
            new Read(nanos(1_020), nanos(1_030), 0, "p", 1_001),
            watched("w", 1, 1, "a"),
            new Resumed("w"),
            new ClientCheckIn(nanos(1_400), nanos(1_410), "s", "a", 1_401, 3, ofMillis(900)),
            new Held(nanos(1_500), "s", "a", 3),
            sent("c", 4, 1),
            confirmed("c", 4, 1),
            began(5, Map.of("c", new Stamp(4, 1))),
            phase(2_000, Coverage.HEALTHY),
            new Replica(0, 9, "x"),
            new Replica(1, 9, "x"),
            new Stored("p", Map.of("a", 1L, "b", 1_001L), Map.of(1L, "a", 2L, "b")),
            new Stored("q", Map.of(), Map.of()),
            new Stored("s", Map.of(), Map.of(3L, "a")));

    @Test
    void completeRunHasNoViolation() {
        assertThat(Property.violations(history(COMPLETE))).isEmpty();
    }

    @Test
    void runThatLacksAnyKindOfEventHasExercisedTooLittle() {
        for (Event left : COMPLETE) {
            List<Event> rest = new ArrayList<>(COMPLETE);
            rest.remove(left);
            if (!(left instanceof WriteSent)) {
                assertThat(Property.violations(history(rest)))
                        .as("without %s", left)
                        .containsKey(Property.EXERCISED);
            }
        }
        assertThat(Property.violations(new History())).containsOnlyKeys(Property.EXERCISED);
    }

    @Test
    void twoInstancesNeverBelieveAtOnce() {
        Property property = Property.ONE_PRIMARY;
        holds(property, held(0, "a", 1), held(100, "a", 1), held(101, "b", 2));
        fails(property, held(0, "a", 1), held(102, "a", 1), held(101, "b", 2));
        fails(property, held(0, "a", 1), held(102, "a", 1), held(101, "a", 2));
        holds(property, grant(0, 10, "a", 1), grant(890, 901, "b", 2));
        fails(property, grant(0, 10, "a", 1), grant(890, 899, "b", 2));
        holds(property, held(0, "a", 1), held(102, "a", 1), new Held(nanos(101), "q", "b", 2));
    }

    @Test
    void responseAfterTheEndOfItsLeaseIsNoBelief() {
        Event[] events = {grant(0, 1_500, "a", 1), grant(1_100, 1_110, "b", 2)};
        holds(Property.ONE_PRIMARY, events);
        holds(Property.RISING_EPOCHS, events);
        holds(Property.NO_EARLY_END, events);
    }

    @Test
    void epochsRiseWithinAndAcrossPools() {
        Property property = Property.RISING_EPOCHS;
        holds(property, held(0, "a", 1), held(10, "b", 2));
        fails(property, held(0, "a", 2), held(10, "b", 1));
        fails(property, held(0, "a", 1), held(10, "b", 1));
        fails(property, held(0, "a", 1), new Held(nanos(10), "q", "a", 1));
        fails(property, new Held(0, "q", "a", 2), grant(10, 20, "a", 1));
        holds(property, new Held(nanos(15), "q", "a", 2), grant(10, 20, "a", 1));
    }

    @Test
    void libraryBelievesOnlyWhatItsResponsesAllow() {
        Property property = Property.BELIEFS_FOLLOW_RESPONSES;
        ClientCheckIn grant = ofClient(0, 100, 1, 1);
        holds(property, grant, held(101, "a", 1), held(900, "a", 1));
        fails(property, grant, held(99, "a", 1));
        fails(property, grant, held(903, "a", 1));
        fails(property, grant, held(101, "a", 2));
        fails(property, grant, held(101, "b", 1));
        holds(property, grant, ofClient(500, 510, 2, 1), held(1_400, "a", 1));
        fails(property, grant, ofClient(500, 510, 0, 0), held(1_400, "a", 1));
        fails(property, grant, held(1_400, "a", 1), ofClient(1_300, 1_410, 2, 1));
    }

    @Test
    void leaseLastsItsTtlFromTheLastRenewal() {
        Property property = Property.NO_EARLY_END;
        holds(property, grant(0, 10, "a", 1), grant(950, 960, "b", 2));
        fails(property, grant(0, 10, "a", 1), grant(930, 940, "b", 2));
        CheckIn renewal = new CheckIn(nanos(500), nanos(510), 0, "p", "a", 2, 501, 1, false, ofMillis(900));
        fails(property, grant(0, 10, "a", 1), renewal, grant(1_000, 1_010, "b", 2));
        holds(property, grant(0, 10, "a", 1), failed(500, 2), grant(1_000, 1_010, "b", 2));
    }

    @Test
    void onlyAKilledProcessIsDeclaredDead() {
        Property property = Property.LIVING_PROCESS_KEEPS_LEASE;
        ClientCheckIn grant = ofClient(100, 110, 1, 1);
        CheckIn sameEntry = answer(490, 500, 1, 5);
        for (String cause : List.of("PROCESS_DIED", "SUPERSEDED", "LEFT")) {
            Watched end = vacated(5, 1, cause);
            fails(property, grant, end);
            fails(property, grant, end, new Ended(nanos(200), "p", "a", 1));
            holds(property, grant, end, sameEntry, killed(499, 600, "a"));
            fails(property, grant, end, sameEntry, killed(501, 600, "a"));
            holds(property, grant, end, answer(490, 500, 1, 4), killed(501, 600, "a"));
            fails(property, grant, end, sameEntry, killed(499, 600, "b"));
        }
        holds(property, grant, vacated(5, 1, "EXPIRED"));
    }

    @Test
    void deathOfAnEarlierProcessEndsNoLeaseOfALaterOne() {
        Property property = Property.LIVING_PROCESS_KEEPS_LEASE;
        ClientCheckIn grant = ofClient(100, 110, 1, 1);
        fails(property, killed(50, 99, "a"), grant, vacated(5, 1, "PROCESS_DIED"));
        holds(property, killed(50, 120, "a"), grant, vacated(5, 1, "PROCESS_DIED"));
    }

    @Test
    void successorWaitsForTheEndOfTheWorkTheProcessOrTheLease() {
        Property property = Property.LIVING_PROCESS_KEEPS_LEASE;
        ClientCheckIn grant = ofClient(0, 10, 1, 1);
        Began began = new Began(nanos(20), "p", "a", 1, Map.of());
        ClientCheckIn successor = new ClientCheckIn(nanos(990), nanos(1_000), "p", "b", 9, 2, ofMillis(900));
        ClientCheckIn renewal = ofClient(101, 110, 2, 1);
        holds(property, grant, began, ofClient(99, 110, 2, 1), successor);
        fails(property, grant, began, renewal, successor);
        holds(property, grant, began, renewal, successor, new Ended(nanos(999), "p", "a", 1));
        fails(property, grant, began, renewal, successor, new Ended(nanos(1_001), "p", "a", 1));
        holds(property, grant, began, renewal, successor, killed(999, 1_100, "a"));
        fails(property, grant, began, renewal, successor, killed(1_001, 1_100, "a"));
        holds(property, grant, renewal, successor);
    }

    @Test
    void runWithAgentsNeedsAReportedDeathOfEachClient() {
        History history = history(COMPLETE).add(new EndsWithProcess("a"));
        assertThat(Property.violations(history))
                .isEqualTo(Map.of(Property.EXERCISED, List.of("no reported death of a")));

        history.add(killed(1_600, 1_610, "a")).add(vacated(1_700, 3, "PROCESS_DIED"));

        assertThat(Property.violations(history)).isEmpty();
        assertThat(Coverage.countsOfDeaths(history))
                .isEqualTo(Map.of("leases ended by agents", 1L, "leases ended by restarts", 0L));
    }

    @Test
    void answeredDecisionsStay() {
        Property property = Property.NO_DECISION_LOST;
        fails(property, answer(0, 10, 1, 7), answer(20, 30, 2, 7));
        holds(property, answer(0, 25, 1, 7), answer(20, 30, 2, 7));
        fails(property, answer(0, 10, 1, 7), ofClient(20, 30, 7, 0));
        fails(property, ofClient(0, 10, 7, 0), answer(20, 30, 2, 7));
        holds(property, answer(0, 10, 1, 7), ofClient(20, 30, 0, 0), ofClient(40, 50, 8, 0));
        fails(property, answer(0, 10, 2, 7), new Stored("p", Map.of("a", 1L), Map.of()));
        fails(property, answer(0, 10, 2, 7), new Stored("p", Map.of(), Map.of()));
        holds(property, failed(0, 2), new Stored("p", Map.of("a", 1L), Map.of()));
        fails(property, held(0, "a", 5), new Stored("p", Map.of(), Map.of(4L, "a")));
        fails(property, held(0, "a", 5), new Stored("p", Map.of(), Map.of(5L, "b")));
        fails(property, held(0, "a", 5), new Stored("p", Map.of(), Map.of()));
        holds(property, held(0, "a", 5), new Stored("p", Map.of(), Map.of(6L, "b")));
    }

    @Test
    void readsAreLinearizable() {
        Property property = Property.LINEARIZABLE_READS;
        CheckIn first = answer(0, 10, 1, 1);
        fails(property, first, answer(20, 30, 2, 2), read(31, 40, 1));
        holds(property, first, answer(20, 30, 2, 2), read(29, 40, 1));
        fails(property, first, answer(20, 30, 2, 2), read(11, 19, 2));
        holds(property, first, failed(20, 2), read(100, 110, 1), read(120, 130, 2));
        fails(property, first, failed(20, 2), read(100, 110, 2), read(120, 130, 1));
    }

    @Test
    void watchesAreOrderedAndHaveNoGapOrRepetition() {
        Property property = Property.GAPLESS_WATCHES;
        Watched first = watched("w", 10, 1, "a");
        Watched third = watched("w", 30, 3, "a");
        holds(property, first, watched("w", 20, 2, "b"), third, held(0, "b", 2));
        fails(property, third, first);
        fails(property, first, first);
        fails(property, first, third, held(0, "b", 2));
        fails(property, first, watched("w", 20, 2, "a"), third, held(0, "b", 2));
        holds(property, first, watched("after a resync", 30, 3, "a"), held(0, "b", 2));
    }

    @Test
    void watchesAgreeOnEveryChange() {
        Property property = Property.GAPLESS_WATCHES;
        Change vacated = new Change(20, "p", "CHANGE_KIND_VACATED", "CHANGE_CAUSE_EXPIRED", 1, "");
        Watched first = watched("w", 10, 1, "a");
        Watched last = watched("w", 30, 3, "a");
        Watched own = new Watched("w", vacated);
        Watched other = new Watched("v", vacated);
        holds(property, first, own, last, other);
        fails(property, first, last, other);
        fails(property, first, own, own, last, watched("v", 10, 1, "a"), other, watched("v", 30, 3, "a"));
    }

    @Test
    void replicasAreEqualAtTheSameEntry() {
        fails(Property.EQUAL_REPLICAS, new Replica(0, 9, "x"), new Replica(1, 9, "y"));
        holds(Property.EQUAL_REPLICAS, new Replica(0, 9, "x"), new Replica(1, 10, "y"));
    }

    @Test
    void newPrimarySeesEveryConfirmedWrite() {
        Property property = Property.CHECKPOINTS_HANDED_OVER;
        Began old = began(5, Map.of("c", new Stamp(4, 1)));
        Began current = began(5, Map.of("c", new Stamp(4, 2)));
        holds(property, sent("c", 4, 1), sent("c", 4, 2), confirmed("c", 4, 2), current);
        fails(property, sent("c", 4, 1), sent("c", 4, 2), confirmed("c", 4, 2), old);
        fails(property, sent("c", 4, 1), sent("c", 4, 2), old, confirmed("c", 4, 2));
        fails(property, sent("c", 4, 1), confirmed("c", 4, 1), began(5, Map.of()));
        fails(property, sent("c", 4, 1), sent("d", 4, 2), confirmed("d", 4, 2), old);
        holds(property, sent("c", 4, 1), old, sent("c", 5, 1), confirmed("c", 5, 1));
    }

    @Test
    void unconfirmedWriteMayOrMayNotBeSeenButNoOtherValue() {
        Property property = Property.CHECKPOINTS_HANDED_OVER;
        holds(property, sent("c", 4, 1), began(5, Map.of()));
        holds(property, sent("c", 4, 1), began(5, Map.of("c", new Stamp(4, 1))));
        fails(property, sent("c", 4, 1), began(5, Map.of("c", new Stamp(4, 2))));
        fails(property, sent("c", 6, 1), began(5, Map.of("c", new Stamp(6, 1))));
    }

    @Test
    void nodeInAHealthyMajorityAnswersWithinTheBound() {
        Property property = Property.CHECK_INS_SUCCEED;
        Phase end = phase(30_000, Coverage.HEALTHY);
        holds(property, phase(0, "HUNG_DISK", 0), answer(0, 15_000, 1, 1), end);
        fails(property, phase(0, "HUNG_DISK", 0), answer(0, 9_000, 1, 1), failed(15_000, 2), end);
        fails(property, phase(0, "HUNG_DISK", 0, 1), answer(0, 15_000, 1, 1), end);
        fails(property, phase(0, "HUNG_DISK", 0), phase(15_000, Coverage.HEALTHY, 0), end);
        holds(property, phase(0, "KILL_ALL"), phase(15_000, Coverage.HEALTHY, 0), end);
    }

    @Test
    void longestSilenceIsReportedPerPhase() {
        History history = history(
                List.of(phase(0, "A", 0), answer(0, 700, 1, 1), phase(1_000, "A", 0), phase(1_200, Coverage.HEALTHY)));

        assertThat(Availability.longestSilences(history)).isEqualTo(Map.of("A", List.of(ofMillis(200), ofMillis(700))));
    }

    @Test
    void steadyPrimaryStopsOnlyAfterItsOwnFaultOrALongFailure() {
        Property property = Property.NO_LEASE_LOST;
        Ended ended = new Ended(nanos(20_000), "s", "a", 1);
        fails(property, servedUntil(20_000, ended));
        fails(property, servedUntil(12_000, ended));
        holds(property, servedUntil(10_000, ended));
        holds(property, servedUntil(20_000, new Ended(nanos(20_000), "p", "a", 1)));
        holds(property, servedUntil(20_000, ended, new ClientFault(0, nanos(9_000), "a")));
        fails(property, servedUntil(20_000, ended, new ClientFault(0, nanos(7_000), "a")));
        fails(property, servedUntil(20_000, ended, new ClientFault(0, nanos(19_000), "b")));
    }

    /** From seed 62: a lease counts from its request, which had waited at a frozen node. */
    @Test
    void failureOfTheWholeClusterAlsoCountsIfItBeganBeforeTheLease() {
        Ended ended = new Ended(nanos(20_000), "s", "a", 1);
        Phase down = phase(0, "ISOLATE_ALL");
        fails(Property.NO_LEASE_LOST, servedUntil(14_000, ended, down, phase(7_000, Coverage.HEALTHY, 0)));
        holds(Property.NO_LEASE_LOST, servedUntil(14_000, ended, down, phase(9_000, Coverage.HEALTHY, 0)));
    }

    @Test
    void responsesThatNoClientWaitsForAreAFailureOfTheCluster() {
        Ended ended = new Ended(nanos(20_000), "s", "a", 1);
        fails(Property.NO_LEASE_LOST, answeredAfter(300, ended));
        holds(Property.NO_LEASE_LOST, answeredAfter(400, ended));
    }

    private static Event[] answeredAfter(long millis, Ended ended) {
        List<Event> events = new ArrayList<>(List.of(ended));
        IntStream.rangeClosed(1, 40).forEach(turn -> events.add(answer(turn * 500L - millis, turn * 500L, turn, turn)));
        return events.toArray(Event[]::new);
    }

    @Test
    void incidentFailsTheRun() {
        fails(Property.NO_INCIDENT, new Incident("n1 has stopped"));
    }

    private static void holds(Property property, Event... events) {
        assertThat(Property.violations(history(List.of(events)))).doesNotContainKey(property);
    }

    private static void fails(Property property, Event... events) {
        assertThat(Property.violations(history(List.of(events)))).containsKey(property);
    }

    private static History history(List<Event> events) {
        History history = new History().add(POOL).add(OTHER).add(STEADY);
        events.forEach(history::add);
        return history;
    }

    private static Event[] servedUntil(int until, Event... more) {
        List<Event> events = new ArrayList<>(List.of(more));
        IntStream.rangeClosed(1, until / 500)
                .forEach(turn -> events.add(answer(turn * 500L - 1, turn * 500L, turn, turn)));
        return events.toArray(Event[]::new);
    }

    private static Phase phase(long at, String name, Integer... serving) {
        return new Phase(nanos(at), name, Set.of(serving));
    }

    private static Held held(long at, String instance, long epoch) {
        return new Held(nanos(at), "p", instance, epoch);
    }

    private static CheckIn grant(long sent, long received, String instance, long epoch) {
        return new CheckIn(
                nanos(sent), nanos(received), 0, "p", instance, sent + 1, sent + 1, epoch, true, ofMillis(900));
    }

    private static CheckIn answer(long sent, long received, long seq, long index) {
        return new CheckIn(nanos(sent), nanos(received), 0, "p", "a", seq, index, 0, false, Duration.ZERO);
    }

    private static ClientCheckIn ofClient(long sent, long received, long index, long epoch) {
        return new ClientCheckIn(nanos(sent), nanos(received), "p", "a", index, epoch, ofMillis(epoch > 0 ? 900 : 0));
    }

    private static CheckIn failed(long sent, long seq) {
        return answer(sent, sent + 10, seq, 0);
    }

    private static Read read(long sent, long received, long seq) {
        return new Read(nanos(sent), nanos(received), 1, "p", seq);
    }

    private static Watched watched(String stream, long index, long epoch, String to) {
        return new Watched(stream, new Change(index, "p", "CHANGE_KIND_GRANTED", "CHANGE_CAUSE_EXPIRED", epoch, to));
    }

    private static Watched vacated(long index, long epoch, String cause) {
        return new Watched("w", new Change(index, "p", "CHANGE_KIND_VACATED", "CHANGE_CAUSE_" + cause, epoch, ""));
    }

    private static Killed killed(long from, long until, String instance) {
        return new Killed(nanos(from), nanos(until), instance);
    }

    private static WriteSent sent(String name, long epoch, long number) {
        return new WriteSent(0, "q", name, new Stamp(epoch, number));
    }

    private static WriteConfirmed confirmed(String name, long epoch, long number) {
        return new WriteConfirmed(0, "q", name, new Stamp(epoch, number));
    }

    private static Began began(long epoch, Map<String, Stamp> checkpoints) {
        return new Began(0, "q", "a", epoch, checkpoints);
    }

    private static long nanos(long millis) {
        return millis * 1_000_000;
    }
}
