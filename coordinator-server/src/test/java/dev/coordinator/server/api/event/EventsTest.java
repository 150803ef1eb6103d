package dev.coordinator.server.api.event;

import static dev.coordinator.server.api.TestNode.statusOf;
import static dev.coordinator.server.api.TestNode.violations;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.rpc.BadRequest;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.EventCause;
import dev.coordinator.v1.EventGroup;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.IncompleteHistory;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.ListEventsRequest;
import dev.coordinator.v1.ListEventsResponse;
import dev.coordinator.v1.PoolEvent;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.SwitchOverRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The events of all pools. The TTL is the default of two minutes. */
final class EventsTest {

    /** The wall clock of the log at its start. */
    private static final long START = 1_700_000_000_123L;

    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
        node.log.finalizeUpgrade();
        node.log.pass(1_000);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void failoversOfADeadHostAreOneGroupWithTheOutageSinceTheLastCheckIn() {
        for (int pool = 0; pool < 30; pool++) {
            checkIn("p" + pool, "a", pool < 25 ? "app-04" : "app-05");
        }
        node.log.pass(125_000);
        for (int pool = 0; pool < 30; pool++) {
            checkIn("p" + pool, "b", "app-01");
        }

        assertThat(texts(all()))
                .containsExactlyInAnyOrder(
                        "host app-04 fell silent: 25 failovers; no working primary for up to 2m 5s",
                        "host app-05 fell silent: 5 failovers; no working primary for up to 2m 5s",
                        "30 pools got their first primary");
        EventGroup dead = list(all().setHost("app-04").setCause(EventCause.EVENT_CAUSE_SILENT))
                .getGroups(0);
        assertThat(dead.getEventsList()).hasSize(20).allSatisfy(event -> {
            assertThat(event.getOutageMs()).isEqualTo(125_000);
            assertThat(event.getTime()).isEqualTo(PoolProtoMapper.timestamp(START + 1_000));
            assertThat(event.getEndTime()).isEqualTo(PoolProtoMapper.timestamp(START + 126_000));
        });
        assertThat(texts(all().setSeverity(Severity.SEVERITY_PROBLEM).setQuery("P29")))
                .singleElement()
                .asString()
                .startsWith("b is primary");
        ListEventsResponse each = list(all().setUngrouped(true).setLimit(35));
        assertThat(each.getOmittedEvents()).isEqualTo(25);
        assertThat(each.getGroupsList())
                .filteredOn(group -> group.getLongestOutageMs() > 0)
                .hasSize(30);
    }

    @Test
    void twoDeathsOfOneHostAreTwoGroupsAndTheRangeSelectsOne() {
        List<String> pools = List.of("x", "y");
        for (int death = 0; death < 2; death++) {
            pools.forEach(pool -> checkIn(pool, "a", "h1"));
            node.log.pass(600_000);
        }
        pools.forEach(pool -> checkIn(pool, "a", "h1"));

        assertThat(texts(all().setCause(EventCause.EVENT_CAUSE_SILENT))).hasSize(2);
        assertThat(list(all().setSinceMs(START + 200_000).setUntilMs(START + 300_000))
                        .getGroupsList())
                .extracting(EventGroup::getFirstTime, EventGroup::getCount)
                .containsExactly(tuple(PoolProtoMapper.timestamp(START + 1_000), 2));
    }

    @Test
    void anOutageThatContinuesIsInEveryLaterRangeButAnIdlePoolIsNot() {
        checkIn("dead", "a", "h1");
        checkIn("idle", "a", "h2");
        leave("idle", false);
        node.log.pass(600_000);

        assertThat(list(all().setSinceMs(START + 500_000)).getGroupsList())
                .flatExtracting(EventGroup::getEventsList)
                .extracting(PoolEvent::getPool, PoolEvent::getOngoing, PoolEvent::getSeverity)
                .containsExactly(tuple("dead", true, Severity.SEVERITY_PROBLEM));
    }

    @Test
    void aDrainIsNoOutage() {
        for (String pool : List.of("x", "y")) {
            checkIn(pool, "a", "h1");
            checkIn(pool, "b", "h2");
            node.operations()
                    .switchOver(SwitchOverRequest.newBuilder()
                            .setPool(pool)
                            .setComment("kernel")
                            .build());
            node.leases().checkIn(request(pool, "a", "h1").setRelease(true).build());
            node.log.pass(200);
            checkIn(pool, "b", "h2");
            node.operations()
                    .cordon(CordonRequest.newBuilder()
                            .setPool(pool)
                            .setInstanceId("a")
                            .build());
        }

        assertThat(texts(all().setSeverity(Severity.SEVERITY_WARNING))).isEmpty();
        assertThat(texts(all()))
                .hasSize(3)
                .anyMatch(text -> text.matches("2 planned handovers from host h1 by .*: kernel"))
                .anyMatch(text -> text.startsWith("2 instances were cordoned on host h1 by "));
    }

    @Test
    void aCrashLoopIsOneProblemAndSaysThatItsHistoryIsShort() {
        checkIn("quiet", "a", "h1");
        node.log.pass(125_000);
        checkIn("quiet", "b", "h2");
        crash("loop", 100, 1_000);

        ListEventsResponse found = list(all().setLimit(2));

        assertThat(found.getGroupsList())
                .extracting(EventGroup::getPool, EventGroup::getSeverity)
                .containsExactly(tuple("loop", Severity.SEVERITY_PROBLEM), tuple("quiet", Severity.SEVERITY_PROBLEM));
        assertThat(found.getGroups(0).getText()).startsWith("crash loop: the primary failed 64 times in 1m 3s");
        assertThat(found.getIncompleteList())
                .extracting(IncompleteHistory::getPool)
                .containsExactly("loop");
        assertThat(list(all().setSinceMs(START + 220_000)).getIncompletePools()).isZero();
    }

    @Test
    void aPoolThatFailsEveryHourDoesNotPushTheOthersOut() {
        checkIn("rare", "a", "h1");
        leave("rare", false);
        crash("hourly", 12, 3_600_000);

        assertThat(list(all().setLimit(6)).getGroupsList())
                .extracting(EventGroup::getPool)
                .contains("rare");
    }

    @Test
    void aDeadHostSurvivesMoreGroupsThanAreKeptInMemory() {
        checkIn("a1", "a", "dead");
        checkIn("a2", "a", "dead");
        for (int pool = 0; pool < 4_100; pool++) {
            checkIn("p" + pool, "a", "h" + pool);
        }
        node.log.pass(125_000);

        ListEventsResponse found = list(all().setLimit(1).setCause(EventCause.EVENT_CAUSE_SILENT));

        assertThat(found.getGroups(0).getText())
                .startsWith("host dead fell silent")
                .endsWith("2 pools still without one");
        assertThat(found.getOmittedEvents()).isEqualTo(4_100);
    }

    @Test
    void invalidRequestsNameTheirFields() {
        assertThat(violations(statusOf(() -> list(all().setSinceMs(9)
                        .setUntilMs(8)
                        .setLimit(501)
                        .setCauseValue(99)
                        .setHost("h".repeat(513))))))
                .extracting(BadRequest.FieldViolation::getField)
                .containsExactlyInAnyOrder("until_ms", "limit", "cause", "host");
    }

    @Test
    void readerSeesNothingOfOtherPools(@TempDir Path folder) throws IOException {
        try (AccessControlledNode guarded =
                new AccessControlledNode(folder, AccessControlledNode.with("a", "b", "reader", "ops", "admin"))) {
            var leases = LeaseServiceGrpc.newBlockingStub(guarded.showing("a"));
            leases.checkIn(request("orders", "a", "h1").build());
            leases.checkIn(request("bills", "a", "h2").build());

            assertThat(EventServiceGrpc.newBlockingStub(guarded.showing("reader"))
                            .listEvents(all().build())
                            .getGroupsList())
                    .extracting(EventGroup::getPool, EventGroup::getCount)
                    .containsExactly(tuple("orders", 1));
        }
    }

    /** The process dies, and is primary again after a pause. */
    @Test
    void aNightWithoutAPrimaryIsAnOutageUnlessThePoolWasIdle() {
        checkIn("idle", "a", "h1");
        checkIn("stuck", "a", "h1");
        node.leases().checkIn(request("stuck", "b", "h2").setElectable(false).build());
        leave("idle", false);
        leave("stuck", false);
        node.log.pass(600_000);
        checkIn("idle", "a", "h1");
        checkIn("stuck", "a", "h1");

        assertThat(list(all().setSeverity(Severity.SEVERITY_PROBLEM)).getGroupsList())
                .singleElement()
                .satisfies(group -> {
                    assertThat(group.getPool()).isEqualTo("stuck");
                    assertThat(group.getLongestOutageMs()).isEqualTo(600_000);
                });
    }

    @Test
    void aProgramThatLeavesInOrderEveryFewSecondsIsInACrashLoop() {
        for (int restart = 0; restart < 20; restart++) {
            checkIn("mailer", "a", "h1");
            leave("mailer", false);
            node.log.pass(5_000);
        }

        assertThat(texts(all().setSeverity(Severity.SEVERITY_PROBLEM)))
                .singleElement()
                .asString()
                .startsWith("crash loop");
    }

    @Test
    void primariesThatGetTheirLeasesAgainBlameNoHost() {
        for (int pool = 0; pool < 4; pool++) {
            CheckInRequest.Builder request =
                    TestNode.checkIn("p" + pool, "a", 7, 1).putLabels("host", "h" + pool % 2);
            node.leases().checkIn(request.build());
            node.leases().checkIn(request.setSeq(2).setHoldingEpoch(0).build());
        }

        assertThat(texts(all().setSeverity(Severity.SEVERITY_WARNING)))
                .singleElement()
                .asString()
                .startsWith("the cluster was unreachable for 4 primaries")
                .doesNotContain("host", "failover");
    }

    @Test
    void aJobThatFailsEveryMinuteIsOneGroupBesideOtherFailures() {
        for (int minute = 1; minute <= 30; minute++) {
            failRun("queue", minute);
            node.log.pass(60_000);
        }
        failRun("nightly", 30);

        assertThat(texts(all().setCause(EventCause.EVENT_CAUSE_JOB)))
                .satisfiesExactlyInAnyOrder(
                        text -> assertThat(text).startsWith("30 runs of jobs failed in "),
                        text -> assertThat(text).startsWith("job nightly: the run for"));
    }

    private void failRun(String job, int minute) {
        JobIncident.Builder incident = JobIncident.newBuilder()
                .setJob(job)
                .setKind(JobIncidentKind.JOB_INCIDENT_KIND_FAILED)
                .setInstanceId("a")
                .setDue(PoolProtoMapper.timestamp(START + minute * 60_000L));
        node.leases()
                .checkIn(request(job, "a", "h1")
                        .setJobReport(JobReport.newBuilder().addIncidents(incident))
                        .build());
    }

    private void crash(String pool, int times, long pauseMillis) {
        checkIn(pool, "a", "h3");
        for (int crash = 0; crash < times; crash++) {
            leave(pool, true);
            node.log.pass(pauseMillis);
            checkIn(pool, "a", "h3");
        }
    }

    private void leave(String pool, boolean hasDied) {
        node.leases()
                .leave(LeaveRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId("a")
                        .setProcessDied(hasDied)
                        .build());
    }

    private static CheckInRequest.Builder request(String pool, String instance, String host) {
        return TestNode.checkIn(pool, instance, 0, 0).putLabels("host", host);
    }

    private void checkIn(String pool, String instance, String host) {
        node.leases().checkIn(request(pool, instance, host).build());
    }

    private static ListEventsRequest.Builder all() {
        return ListEventsRequest.newBuilder().setSinceMs(START);
    }

    private ListEventsResponse list(ListEventsRequest.Builder request) {
        return EventServiceGrpc.newBlockingStub(node.channel()).listEvents(request.build());
    }

    private List<String> texts(ListEventsRequest.Builder request) {
        return list(request).getGroupsList().stream().map(EventGroup::getText).toList();
    }
}
