package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import com.google.rpc.Code;
import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.Timeouts;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Nudge;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class JoinTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final ManualTime time = new ManualTime();
    private final List<SessionRequest> requests = new CopyOnWriteArrayList<>();
    private final List<StreamObserver<SessionResponse>> sessions = new CopyOnWriteArrayList<>();
    private Function<CheckInRequest, SessionResponse.Builder> response = request -> SessionResponse.newBuilder();
    private final FakeNode node = new FakeNode().talks(LeaseServiceGrpc.getSessionMethod(), this::session);
    private final CliRunner cli = new CliRunner().at(node).withTime(new QuickPolls(time));

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aPrimaryLeavesOnCtrlC() throws Exception {
        answer(held(17));

        CompletableFuture<Result> run = joins("--priority=5", "--address=10.0.0.1:80", "--label=zone=a");
        awaitOutput("PRIMARY");
        Result result = ctrlC(run);

        assertThat(result.status()).isZero();
        assertThat(result.err()).isEmpty();
        assertThat(events(result)).containsExactly("joining", "PRIMARY epoch=17", "STANDBY reason=CLOSED", "left");
        assertThat(requests).filteredOn(SessionRequest::hasLeave).hasSize(1);
        assertThat(requests.get(0).getCheckIn()).satisfies(request -> {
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
        refuse(FakeNode.refusal(Code.INVALID_ARGUMENT, "address: too long", FakeNode.reason("INVALID_FIELD")));

        Result result = joins().get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.out() + result.err()).contains("can never accept", "address: too long");
    }

    @Test
    void missingResponsesAreReportedAndDoNotEndTheLease() throws Exception {
        answer(held(17));
        CompletableFuture<Result> run = joins();
        awaitOutput("PRIMARY");
        refuse(FakeNode.refusal(Code.UNAVAILABLE, "no leader", FakeNode.reason("NO_LEADER")));
        awaitOutput("NO_LEADER");
        answer(held(17));
        advanceUntil(() -> cli.out().contains("\"answered\""));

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

        golden.check(0, result);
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
        advanceUntil(() -> cli.err().contains("COORDCTL_ENDPOINTS"));
        Result result = ctrlC(run);

        assertThat(result.status()).isZero();
        assertThat(result.err()).containsOnlyOnce("--endpoints");
        assertThat(events(result)).startsWith("joining").endsWith("left");
    }

    @Test
    void anInvalidPoolNameIsAUsageError() {
        golden.check(2, cli.run("join", "/orders", "app-1"));
        assertThat(requests).isEmpty();
    }

    private CompletableFuture<Result> joins(String... options) {
        String[] command = Stream.concat(Stream.of("join", "orders", "app-1", "-o", "json"), Stream.of(options))
                .toArray(String[]::new);
        return CompletableFuture.supplyAsync(() -> cli.run(command));
    }

    private void awaitOutput(String text) {
        await().until(() -> cli.out().contains(text));
    }

    private void advanceUntil(Callable<Boolean> condition) {
        await().until(() -> {
            time.advance(Duration.ofMillis(50));
            return condition.call();
        });
    }

    private Result ctrlC(CompletableFuture<Result> run) throws Exception {
        cli.pressCtrlC();
        return run.get(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Name and fields of each event. */
    private static List<String> events(Result result) {
        return result.out()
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
        CheckInResponse template =
                answer.setNextCheckInMs(30_000).setClusterId("test").build();
        respond(request ->
                SessionResponse.newBuilder().setCheckIn(template.toBuilder().setSeq(request.getSeq())));
    }

    private void refuse(StatusRuntimeException refusal) {
        respond(request -> SessionResponse.newBuilder().setError(StatusProto.fromThrowable(refusal)));
    }

    /** Also nudges the instance, so that it checks in although no time has passed. */
    private synchronized void respond(Function<CheckInRequest, SessionResponse.Builder> next) {
        response = next;
        SessionResponse nudge = SessionResponse.newBuilder()
                .setNudge(Nudge.newBuilder().setPool("orders").setInstanceId("app-1"))
                .build();
        sessions.forEach(session -> session.onNext(nudge));
    }

    private synchronized void handle(SessionRequest request, StreamObserver<SessionResponse> session) {
        requests.add(request);
        SessionResponse.Builder reply = request.hasLeave()
                ? SessionResponse.newBuilder().setLeave(LeaveResponse.getDefaultInstance())
                : response.apply(request.getCheckIn());
        session.onNext(reply.setId(request.getId()).build());
    }

    private StreamObserver<SessionRequest> session(StreamObserver<SessionResponse> session) {
        // Without a handler, a nudge on a cancelled stream would throw.
        ((ServerCallStreamObserver<SessionResponse>) session).setOnCancelHandler(() -> sessions.remove(session));
        sessions.add(session);
        return new StreamObserver<>() {
            @Override
            public void onNext(SessionRequest request) {
                handle(request, session);
            }

            @Override
            public void onError(Throwable gone) {}

            @Override
            public void onCompleted() {}
        };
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

    /** Time in which the command polls its membership without a pause, while the client's clock stands still. */
    private record QuickPolls(ManualTime manual) implements Time {

        private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

        @Override
        public boolean await(Duration timeout, TimedWait wait) throws InterruptedException {
            return timeout.equals(POLL_INTERVAL) ? wait.await(1, TimeUnit.MILLISECONDS) : manual.await(timeout, wait);
        }

        @Override
        public long nanoTime() {
            return manual.nanoTime();
        }

        @Override
        public Instant instant() {
            return manual.instant();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            manual.sleep(duration);
        }

        @Override
        public void waitOn(Object monitor, Duration timeout) throws InterruptedException {
            manual.waitOn(monitor, timeout);
        }

        @Override
        public Future<?> schedule(Duration delay, Runnable task) {
            return manual.schedule(delay, task);
        }

        @Override
        public ScheduledExecutorService newScheduler(ThreadFactory threads) {
            return manual.newScheduler(threads);
        }
    }
}
