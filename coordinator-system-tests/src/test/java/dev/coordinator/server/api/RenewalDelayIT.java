package dev.coordinator.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.lease.PoolName;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.system.compatibility.Application;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How long a node lets the renewals of real Java clients wait. The test reads the node's decision, because on a busy
 * machine a measured response time proves nothing.
 */
@Tag("stress")
final class RenewalDelayIT {

    private static final Duration INTERVAL = Urgency.ROUTINE_INTERVAL;

    /** The application appends the position of the endpoint among its arguments. */
    private static final String POOL = "orders-2";

    private static final List<Path> CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .map(Path::of)
            .toList();

    @TempDir
    private Path folder;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void renewalWaitsOnlyAsLongAsItsClientIsKnownToAccept() throws Exception {
        Map<String, ObservedClient> clients = new TreeMap<>();
        clients.put("1 s", new ObservedClient("PT1S"));
        clients.put("5 s", new ObservedClient("PT5S"));
        for (ObservedClient client : clients.values()) {
            client.application.awaitPrimary();
        }

        await("a renewal of each client that is on time")
                .atMost(INTERVAL.multipliedBy(8))
                .until(() -> {
                    clients.values().forEach(ObservedClient::observe);
                    return clients.values().stream().allMatch(client -> client.delayed.isPresent());
                });

        assertThat(clients)
                .allSatisfy((name, client) -> assertThat(client.delayed)
                        .as(name)
                        .contains(name.equals("5 s") ? Urgency.routine(new PoolName(POOL)) : Urgency.SOON));
    }

    /** An application with a node of its own, on whose clock one interval passes after each check-in. */
    private final class ObservedClient {

        private final TestNode node = TestNode.start();
        private final Application application;
        private int seenCommands;
        private int commandsAtLastAdvance;
        private Optional<Urgency> delayed = Optional.empty();

        ObservedClient(String attemptTimeout) throws IOException {
            opened.add(node);
            node.log.finalizeUpgrade(); // The application writes a checkpoint.
            node.pools()
                    .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                            .setPool(POOL)
                            .setSettings(PoolSettings.newBuilder()
                                    .setCheckInIntervalMs(INTERVAL.toMillis())
                                    .setLeaseTtlMs(4 * INTERVAL.toMillis()))
                            .build());
            application = Application.start(
                    Application.Source.CLIENT,
                    CLASS_PATH,
                    CLASS_PATH,
                    folder,
                    List.of("orders", attemptTimeout, "127.0.0.1:" + node.server.port()));
            opened.add(application);
        }

        /** If the clock advances before the node has responded, the next renewal is early, and the one after it counts. */
        void observe() {
            Urgency last = node.log.lastUrgency;
            if (!last.isNow()) {
                delayed = Optional.of(last);
            }
            int commands = node.log.commands().size();
            if (commands == seenCommands && commands != commandsAtLastAdvance) {
                commandsAtLastAdvance = commands;
                node.time.advance(INTERVAL);
            }
            seenCommands = commands;
        }
    }
}
