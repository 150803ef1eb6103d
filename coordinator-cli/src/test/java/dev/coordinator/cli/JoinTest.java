package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class JoinTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node).withTime(Time.system());

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aPrimaryLeavesOnCtrlC() throws Exception {
        // With a short interval, the client would send its request to leave again after 250 ms.
        answer(held(17), 30_000);

        CompletableFuture<Result> run = joins("--priority=5", "--address=10.0.0.1:80", "--label=zone=a");
        awaitOutput("PRIMARY");
        Result result = ctrlC(run);

        assertThat(result.status()).isZero();
        assertThat(result.err()).isEmpty();
        assertThat(events(result)).containsExactly("joining", "PRIMARY epoch=17", "STANDBY reason=CLOSED", "left");
        assertThat(node.requests(LeaveRequest.class)).hasSize(1);
        assertThat(node.requests(CheckInRequest.class).get(0)).satisfies(request -> {
            assertThat(request.getPriority()).isEqualTo(5);
            assertThat(request.getAddress()).isEqualTo("10.0.0.1:80");
            assertThat(request.getLabelsMap()).containsEntry("zone", "a");
        });
    }

    @Test
    void aStandbyReportsEveryChangeOfThePrimary() throws Exception {
        answer(standby(17, "app-2"));

        CompletableFuture<Result> run = joins();
        awaitOutput("\"17\"");
        answer(standby(18, "app-3"));
        awaitOutput("\"18\"");
        answer(standby(0, ""));
        awaitOutput("ANOTHER_DESIGNATED");

        assertThat(events(ctrlC(run)))
                .containsExactly(
                        "joining",
                        "STANDBY reason=ANOTHER_HOLDS primary=app-2 epoch=17",
                        "STANDBY reason=ANOTHER_HOLDS primary=app-3 epoch=18",
                        "STANDBY reason=ANOTHER_DESIGNATED",
                        "left");
    }

    @Test
    void aPrimaryThatLosesItsLeaseReportsTheReasonAndItsSuccessor() throws Exception {
        answer(held(17));
        CompletableFuture<Result> run = joins();
        awaitOutput("PRIMARY");
        answer(standby(18, "app-2"));
        awaitOutput("app-2");

        assertThat(events(ctrlC(run)).subList(1, 4))
                .containsExactly(
                        "PRIMARY epoch=17",
                        "STANDBY reason=EPOCH_ENDED",
                        "STANDBY reason=ANOTHER_HOLDS primary=app-2 epoch=18");
    }

    @Test
    void aSupersededInstanceEndsWithThirteen() throws Exception {
        answer(CheckInResponse.newBuilder().setRole(Role.ROLE_SUPERSEDED));

        Result result = joins().get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);

        assertThat(result.status()).isEqualTo(13);
        assertThat(events(result)).containsExactly("joining", "SUPERSEDED");
    }

    @Test
    void anInstanceThatCanNeverBeAcceptedEndsWithTwo() throws Exception {
        node.refuses(
                LeaseServiceGrpc.getCheckInMethod(),
                FakeNode.refusal(Code.INVALID_ARGUMENT, "address: too long", FakeNode.reason("INVALID_FIELD")));

        Result result = joins().get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.out() + result.err()).contains("can never accept", "address: too long");
    }

    @Test
    void missingResponsesAreReportedAndDoNotEndTheLease() throws Exception {
        answer(held(17));
        CompletableFuture<Result> run = joins();
        awaitOutput("PRIMARY");
        node.refuses(
                LeaseServiceGrpc.getCheckInMethod(),
                FakeNode.refusal(Code.UNAVAILABLE, "no leader", FakeNode.reason("NO_LEADER")));
        awaitOutput("NO_LEADER");
        answer(held(17));
        awaitOutput("\"answered\"");

        assertThat(events(ctrlC(run)).subList(1, 4))
                .satisfiesExactly(
                        primary -> assertThat(primary).isEqualTo("PRIMARY epoch=17"),
                        silent ->
                                assertThat(silent).startsWith("unanswered why=").contains("NO_LEADER"),
                        again -> assertThat(again).isEqualTo("answered"));
    }

    @Test
    void eventsAreOnePerLine() throws Exception {
        answer(standby(17, "app-2"));
        golden.replace("\\d{4}(-\\d\\d){2}T\\d\\d(:\\d\\d){2}\\.\\d{3}", "TIME");

        CompletableFuture<Result> run = CompletableFuture.supplyAsync(() -> cli.run("join", "orders", "app-1"));
        awaitOutput("ANOTHER_HOLDS");
        Result result = ctrlC(run);

        golden.check(0, new Result(result.command(), result.status(), withoutDelays(result.out()), result.err()));
    }

    @Test
    void onATerminalRolesAreColoured() throws Exception {
        answer(held(17));
        cli.withTerminal(80, true);

        CompletableFuture<Result> run = CompletableFuture.supplyAsync(() -> cli.run("join", "orders", "app-1"));
        awaitOutput("PRIMARY");

        assertThat(ctrlC(run).out()).contains("\u001b[32mPRIMARY\u001b[0m");
    }

    @Test
    void withoutAnyNodeItWarnsOnceAndContinues() throws Exception {
        cli.with("COORDCTL_ENDPOINTS", FakeNode.nowhere());

        CompletableFuture<Result> run = joins("--timeout=500ms");
        await().until(() -> cli.err().contains("COORDCTL_ENDPOINTS"));
        Result result = ctrlC(run);

        assertThat(result.status()).isZero();
        assertThat(result.err()).containsOnlyOnce("--endpoints");
        assertThat(events(result)).startsWith("joining").endsWith("left");
    }

    @Test
    void anInvalidPoolNameIsAUsageError() {
        golden.check(2, cli.run("join", "/orders", "app-1"));
        assertThat(node.requests(CheckInRequest.class)).isEmpty();
    }

    private CompletableFuture<Result> joins(String... options) {
        String[] command = Stream.concat(Stream.of("join", "orders", "app-1", "-o", "json"), Stream.of(options))
                .toArray(String[]::new);
        return CompletableFuture.supplyAsync(() -> cli.run(command));
    }

    private void awaitOutput(String text) {
        await().until(() -> withoutDelays(cli.out()).contains(text));
    }

    private Result ctrlC(CompletableFuture<Result> run) throws Exception {
        node.answers(LeaseServiceGrpc.getLeaveMethod(), question -> LeaveResponse.getDefaultInstance());
        cli.pressCtrlC();
        return run.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /**
     * Removes the events that depend on timing. The client first tries a stream, which the node doesn't have, and a
     * response may be late. Other events may come before the one that ends such a failure, and the run may end first.
     */
    private static String withoutDelays(String out) {
        StringBuilder kept = new StringBuilder();
        boolean isDelayed = false;
        for (String line : out.lines().toList()) {
            if (line.matches(".*unanswered.*(LeaseService/Session|no response in time).*")) {
                isDelayed = true;
            } else if (isDelayed && line.matches(".*\\banswered\\b.*")) {
                isDelayed = false;
            } else {
                kept.append(line).append('\n');
            }
        }
        return kept.toString();
    }

    /** Name and fields of each event. */
    private static List<String> events(Result result) {
        return withoutDelays(result.out())
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .map(event -> event.get("event").getAsString()
                        + event.entrySet().stream()
                                .filter(field -> !Set.of("time", "pool", "instance", "event")
                                        .contains(field.getKey()))
                                .map(field -> " " + field.getKey() + "="
                                        + field.getValue().getAsString())
                                .collect(Collectors.joining()))
                .toList();
    }

    private void answer(CheckInResponse.Builder answer) {
        answer(answer, 50);
    }

    private void answer(CheckInResponse.Builder answer, int intervalMillis) {
        CheckInResponse template =
                answer.setNextCheckInMs(intervalMillis).setClusterId("test").build();
        node.answers(
                LeaseServiceGrpc.getCheckInMethod(),
                question -> template.toBuilder().setSeq(question.getSeq()).build());
    }

    private static CheckInResponse.Builder held(long epoch) {
        return CheckInResponse.newBuilder()
                .setRole(Role.ROLE_PRIMARY)
                .setReason(RoleReason.ROLE_REASON_RENEWED)
                .setEpoch(epoch)
                .setLeaseValidMs(60_000)
                .setPrimary(Primary.newBuilder().setInstanceId("app-1").setEpoch(epoch));
    }

    /** Response to a standby. An empty {@code primary} means that the pool has none. */
    private static CheckInResponse.Builder standby(long epoch, String primary) {
        CheckInResponse.Builder answer = CheckInResponse.newBuilder().setRole(Role.ROLE_STANDBY);
        return primary.isEmpty()
                ? answer.setReason(RoleReason.ROLE_REASON_ANOTHER_DESIGNATED)
                : answer.setReason(RoleReason.ROLE_REASON_ANOTHER_HOLDS)
                        .setPrimary(Primary.newBuilder().setInstanceId(primary).setEpoch(epoch));
    }
}
