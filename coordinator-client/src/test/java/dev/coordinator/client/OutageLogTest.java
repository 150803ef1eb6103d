package dev.coordinator.client;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.ConnectionManager.OutageLog;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.FullTier;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import io.grpc.InsecureServerCredentials;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client logs once that it can't check in, and once that it can again, at the default level. */
@Timeout(180)
final class OutageLogTest {

    private static final Member MEMBER = Member.of("billing", "billing-1");

    private final ManualClient client = new ManualClient();
    private final Logger logger = Logger.getLogger("dev.coordinator.client");
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            if (record.getLevel().intValue() >= Level.INFO.intValue()) {
                logged.add(record.getLevel() + " " + new SimpleFormatter().formatMessage(record));
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void listen() {
        flushLog(); // Lines of earlier tests.
        logger.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
    }

    @Test
    void theHttpPortIsExplained() throws Exception {
        try (ServerSocket http = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Coordinator coordinator =
                        client.connect(Coordinator.to(Endpoint.parseAll("127.0.0.1:" + http.getLocalPort()))
                                .closeTimeout(Duration.ofMillis(100)))) {
            coordinator.join(MEMBER);
            try (Socket connection = http.accept()) {
                connection
                        .getOutputStream()
                        .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                await().untilAsserted(() ->
                        assertThat(logged).anyMatch(line -> line.contains("is not HTTP/2. If this is the HTTP port")));
            }
        }
    }

    @Test
    void aStandbyLogsThatItHasJoined() throws Exception {
        try (FakeNode node = new FakeNode();
                Coordinator coordinator = client.connect(node.endpoint())) {
            node.script = request -> Optional.of(Scenario.standby());
            coordinator.join(MEMBER);
            await().untilAsserted(() -> assertThat(logged).anyMatch(line -> line.endsWith("has joined as a standby")));
        }
    }

    @Test
    void aFailedStartIsLogged() {
        try (Coordinator coordinator = client.standalone()) {
            coordinator.join(MEMBER, new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {
                    throw new IllegalStateException("no database");
                }

                @Override
                public void onStandby(StandbyReason reason) {}
            });
            await().until(() -> logged.stream().anyMatch(line -> line.contains("the work has failed")));
        }
    }

    @Test
    void anErrorOfAJobIsLogged() {
        try (Coordinator coordinator = client.standalone()) {
            coordinator.join(MEMBER).schedule("invoices", Duration.ofHours(1), () -> {
                throw new NoClassDefFoundError("Invoice");
            });
            await().until(() -> logged.stream().anyMatch(line -> line.matches("SEVERE .* job invoices .* has failed")));
        }
    }

    @Test
    void wrongAddressIsLoggedOnceAndItsEndToo() throws Exception {
        int port = FreePorts.draw();
        try (Coordinator coordinator = client.connect(
                Coordinator.to(Endpoint.parseAll("127.0.0.1:" + port)).closeTimeout(Duration.ofMillis(100)))) {
            Membership billing = coordinator.join(MEMBER);
            await().until(() -> !logged.isEmpty());
            assertThat(logged.get(0))
                    .startsWith("WARNING no coordinator responds")
                    .contains("127.0.0.1:" + port + ": Connection refused", "7400", "TLS");
            await().untilAsserted(() ->
                    assertThat(billing.status().failure()).get().asString().contains("Connection refused"));

            try (FakeNode node = new FakeNode(port, InsecureServerCredentials.create())) {
                node.script = request -> Optional.of(Scenario.standby());
                client.advance(Duration.ofSeconds(5)); // Ends a request that the node received without a script.
                await().until(() -> logged.stream().anyMatch(line -> line.startsWith("INFO")));
            }
            assertThat(logged).contains("INFO check-ins succeed again, served by coordinator=127.0.0.1:" + port);
        }
    }

    @Test
    void releaseThatNoNodeConfirmsIsLoggedBeforeTheCloseReturns() throws Exception {
        Coordinator coordinator;
        Membership primary;
        try (FakeNode node = new FakeNode()) {
            node.script = request -> Optional.of(
                    request.getInstanceId().equals(MEMBER.instanceId())
                            ? Scenario.primary(7, 600_000)
                            : Scenario.standby());
            coordinator =
                    client.connect(Coordinator.to(List.of(node.endpoint())).closeTimeout(Duration.ofMillis(500)));
            primary = coordinator.join(MEMBER);
            coordinator.join(Member.of("billing", "billing-2"));
            await().until(primary::isPrimary);
        }
        // The short close timeout passes at once, so the listener must have stopped before.
        primary.release();
        await().until(() -> !primary.isPrimary());

        coordinator.close();

        assertThat(logged)
                .filteredOn(line -> line.contains("no node has confirmed the release"))
                .singleElement()
                .asString()
                .startsWith("WARNING pool=billing instance=billing-1 ");
    }

    @Test
    void aFullClusterIsLoggedOnceAlthoughItsNoticeChanges() throws Exception {
        try (FakeNode node = new FakeNode();
                Coordinator coordinator =
                        client.connect(Coordinator.to(List.of(node.endpoint())).closeTimeout(Duration.ofMillis(100)))) {
            node.script = request -> Optional.of(
                    Scenario.standby().toBuilder().setBudgetNotice("full at 1").build());
            Membership billing = coordinator.join(MEMBER);
            await().until(() -> logged.stream().anyMatch(line -> line.endsWith("are not stored: full at 1")));

            node.script = request -> Optional.of(Scenario.primary(7, 600_000).toBuilder()
                    .setBudgetNotice("full at 2")
                    .build());
            node.nudge(MEMBER.pool(), MEMBER.instanceId());
            await().until(billing::isPrimary);
            flushLog();

            assertThat(logged)
                    .filteredOn(line -> line.contains("are not stored"))
                    .hasSize(1);
        }
    }

    @Test
    void oneNodeOfSeveralMayBeDown() {
        List<Endpoint> endpoints = Endpoint.parseAll("n1,n2");
        OutageLog log = new OutageLog(endpoints);
        log.noResponse(endpoints.get(0), "gone");
        log.responseReceived();
        log.checkInSucceeded(endpoints.get(1));
        log.noResponse(endpoints.get(1), "gone");
        flushLog();
        assertThat(logged).isEmpty();

        log.noResponse(endpoints.get(0), "no answer after 5 ms");
        log.noResponse(endpoints.get(0), "no answer after 7 ms");
        flushLog();
        assertThat(logged).hasSize(1);
        log.noResponse(endpoints.get(0), "another reason");
        flushLog();
        assertThat(logged).hasSize(2);
    }

    @Test
    void changeOfTheLeaderIsNotLoggedAndALostQuorumIs() {
        Endpoint endpoint = Endpoint.parse("n1");
        OutageLog log = new OutageLog(List.of(endpoint));
        for (int i = 0; i < 4; i++) {
            log.checkInPostponed(endpoint, "no node leads");
        }
        flushLog();
        assertThat(logged).isEmpty();

        for (int i = 0; i < 10; i++) {
            log.checkInPostponed(endpoint, "no node leads");
        }
        flushLog();
        assertThat(logged).hasSize(1);
        assertThat(logged.get(0)).contains("n1:7400: no node leads");
        log.checkInSucceeded(endpoint);
        flushLog();
        assertThat(logged).hasSize(2);
    }

    @Test
    void rejectionIsLoggedForEachInstance() throws Exception {
        try (FakeNode node = new FakeNode();
                Coordinator coordinator = client.connect(node.endpoint())) {
            node.refusal = Optional.of(Status.PERMISSION_DENIED.withDescription("may not use pool billing"));
            coordinator.join(MEMBER);
            coordinator.join(Member.of("billing", "billing-2"));

            await().until(() -> rejections().size() == 2);
            assertThat(rejections())
                    .allMatch(line -> line.startsWith("WARNING pool=billing instance=billing-"))
                    .allMatch(line -> line.contains("PERMISSION_DENIED: may not use pool billing"));
        }
    }

    @Test
    void blockedLogDelaysNoEndOfALease() throws Exception {
        CountDownLatch unblocked = new CountDownLatch(1);
        Handler blocked = new Handler() {
            @Override
            public void publish(LogRecord record) {
                try {
                    unblocked.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        logger.addHandler(blocked);
        AtomicInteger requests = new AtomicInteger();
        CompletableFuture<Epoch> started = new CompletableFuture<>();
        CompletableFuture<StandbyReason> stopped = new CompletableFuture<>();
        try (FakeNode node = new FakeNode();
                Coordinator coordinator = client.connect(node.endpoint())) {
            node.script = request -> requests.getAndIncrement() == 0 ? Optional.of(grant()) : Optional.empty();
            coordinator.join(MEMBER, new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {
                    started.complete(epoch);
                }

                @Override
                public void onStandby(StandbyReason reason) {
                    stopped.complete(reason);
                }
            });

            await().until(started::isDone);
            client.advance(Duration.ofSeconds(4));

            assertThat(stopped.get(1, TimeUnit.MINUTES)).isEqualTo(StandbyReason.LEASE_ENDED);
        } finally {
            unblocked.countDown();
            logger.removeHandler(blocked);
        }
    }

    @Test
    @FullTier("waits until the JDK's thread pool ends an idle thread")
    void threadOfTheLogEndsWhenItIsIdle() {
        flushLog();

        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("coordinator-log")));
    }

    private static void flushLog() {
        assertThat(BackgroundLog.flush()).succeedsWithin(PATIENCE);
    }

    private static CheckInResponse grant() {
        return CheckInResponse.newBuilder()
                .setRole(Role.ROLE_PRIMARY)
                .setEpoch(1)
                .setLeaseValidMs(4_000)
                .setNextCheckInMs(2_000)
                .build();
    }

    private List<String> rejections() {
        return logged.stream().filter(line -> line.contains("are rejected")).toList();
    }
}
