package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Suppliers;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.SwitchOverRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Three new nodes of a contender in {@link ElectionFigures}, and the pools on them. */
final class ElectionCluster implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final Contender contender;
    private final ContenderNodes nodes;
    private final Optional<GoInstances> goInstances;

    /** Connects at its first use, so that it doesn't warm up the nodes before. */
    private final Supplier<ManagedChannel> operator;

    /** Language of the instances. */
    enum ClientLanguage {
        JAVA,
        GO
    }

    /** @param goProgram without it, the instances for {@link ClientLanguage#GO} have the Java client */
    ElectionCluster(Contender contender, Optional<Path> goProgram, Path folder)
            throws IOException, InterruptedException {
        this.contender = contender;
        this.nodes = contender.start(folder);
        this.operator = Suppliers.memoize(() -> NettyChannelBuilder.forTarget(
                        nodes.addresses().get(0), nodes.tls().credentials())
                .build());
        try {
            goInstances = goProgram.isPresent()
                    ? Optional.of(new GoInstances(goProgram.get(), nodes.tls()))
                    : Optional.empty();
        } catch (IOException failed) {
            nodes.close();
            throw failed;
        }
    }

    Contender contender() {
        return contender;
    }

    /**
     * Starts a primary, and then a standby.
     *
     * @param placement nine numbers in a row go through all pairs of nodes
     */
    ElectionPool startPool(ClientLanguage language, String name, int placement) {
        ElectionClient primary = start(language, name, 1, placement % ContenderNodes.COUNT);
        long startNanos = workBeginOf(primary) - primary.startNanos();
        ElectionClient standby = start(language, name, 2, placement / ContenderNodes.COUNT % ContenderNodes.COUNT);
        await("the standby").pollInterval(POLL_INTERVAL).until(standby::hasJoined);
        return new ElectionPool(name, primary, standby, startNanos);
    }

    private ElectionClient start(ClientLanguage language, String pool, int number, int node) {
        if (language == ClientLanguage.GO && goInstances.isPresent()) {
            return goInstances.get().start(nodes.goAddresses().get(node), pool, number);
        }
        String address = nodes.addresses().get(node);
        return contender.isEtcd()
                ? new EtcdElectionClient(address, nodes.tls(), pool, number)
                : new OwnElectionClient(address, nodes.tls(), pool, "instance-" + number);
    }

    private static long workBeginOf(ElectionClient instance) {
        return instance.elected().orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Override
    public void close() {
        operator.get().shutdownNow();
        goInstances.ifPresent(GoInstances::close);
        nodes.close();
    }

    /** Pool of two instances, which serves for one handover. */
    final class ElectionPool {

        private final String name;
        private final ElectionClient primary;
        private final ElectionClient standby;
        private final long startNanos;

        private ElectionPool(String name, ElectionClient primary, ElectionClient standby, long startNanos) {
            this.name = name;
            this.primary = primary;
            this.standby = standby;
            this.startNanos = startNanos;
        }

        /** Time from the start of the primary to its work. */
        long startNanos() {
            return startNanos;
        }

        /** Returns the time from the shutdown of the primary to the work of the standby. */
        long shutDown() {
            assertThat(standby.elected()).as("the standby's work").isNotDone();
            long begin = primary.shutDown();
            long nanos = workBeginOf(standby) - begin;
            var _ = standby.shutDown();
            return nanos;
        }

        /** Returns the time from an operator's request to the work of the standby. In etcd, the primary has to resign. */
        long switchOver() {
            if (contender.isEtcd()) {
                return shutDown();
            }
            assertThat(standby.elected()).as("the standby's work").isNotDone();
            var operations =
                    PoolOperationsServiceGrpc.newBlockingStub(operator.get()).withDeadlineAfter(1, TimeUnit.MINUTES);
            long begin = System.nanoTime();
            var _ = operations.switchOver(
                    SwitchOverRequest.newBuilder().setPool(name).build());
            long nanos = workBeginOf(standby) - begin;
            List.of(primary, standby).forEach(ElectionClient::shutDown);
            return nanos;
        }

        /** Whether Coordinator has ended the first lease and granted the second one in the same log entry. */
        boolean wasOneCommit() {
            List<Change> history = PoolServiceGrpc.newBlockingStub(operator.get())
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .getHistory(GetHistoryRequest.newBuilder().setPool(name).build())
                    .getChangesList();
            // The changes of one entry have one time.
            return ofKind(history, ChangeKind.CHANGE_KIND_VACATED)
                    .get(0)
                    .getTime()
                    .equals(ofKind(history, ChangeKind.CHANGE_KIND_GRANTED)
                            .get(1)
                            .getTime());
        }

        private static List<Change> ofKind(List<Change> history, ChangeKind kind) {
            return history.stream().filter(change -> change.getKind() == kind).toList();
        }
    }
}
