package dev.coordinator.cli.operation;

import com.google.protobuf.MessageOrBuilder;
import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommonOptions.RequesterOptions;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.PoolQueries;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.cli.text.HumanDuration;
import dev.coordinator.v1.CallOffHandoverRequest;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.ResumeRequest;
import dev.coordinator.v1.UncordonRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command that changes one pool on behalf of an operator. Those that are a single request are in this file. */
public abstract class PoolOperation extends CliCommand {

    @Parameters(index = "0", paramLabel = "POOL", description = "The pool.")
    String pool = "";

    @Mixin
    final RequesterOptions requester = new RequesterOptions();

    /** Sends a request that is safe to repeat, prints the response as text or JSON, and returns the exit status. */
    final <Q, A extends MessageOrBuilder> int run(MethodDescriptor<Q, A> method, Q request, Function<A, String> text) {
        A response = context.withCluster(cluster -> cluster.write(method, request));
        context.printResult(response, text.apply(response));
        return 0;
    }

    final Pool fetchPool() {
        return context.withCluster(cluster -> PoolQueries.fetch(cluster, pool));
    }

    /** The instance that takes over from a primary that is asked to stop, as far as the pool's state before tells. */
    static String successor(Pool before) {
        if (before.getPaused()) {
            return "The pool is paused, so no other instance takes over. To end the pause: coordctl resume "
                    + before.getName();
        }
        return before.getNextInLineCount() == 0
                ? "No other instance can take over."
                : "Then " + before.getNextInLine(0) + " takes over.";
    }

    static String primary(Outlook outlook) {
        if (!outlook.getPrimary().isEmpty()) {
            return outlook.getPrimary() + " is primary.";
        }
        return outlook.getSuccessor().isEmpty()
                ? "There is no primary."
                : "There is no primary yet; " + outlook.getSuccessor() + " takes over next.";
    }

    @Command(
            name = "pause",
            description = {
                "Pause automatic failover of a pool. The primary stays primary.",
                "If the primary fails, no other instance takes over. The commands switchover and failover still work.",
            },
            footer = {
                "",
                "  coordctl pause orders --for 30m --comment 'network maintenance'",
            })
    public static final class PauseCommand extends PoolOperation {

        @Option(
                names = "--for",
                paramLabel = "DURATION",
                description = "How long, such as 10m; at most 365d. Default: until 'coordctl resume'.")
        @Nullable
        private Duration length;

        @Override
        public Integer call() {
            PauseRequest.Builder request = PauseRequest.newBuilder()
                    .setPool(pool)
                    .setRequestedBy(requester.requestedBy(context))
                    .setComment(requester.comment());
            if (length != null) {
                request.setForMs(length.toMillis());
            }
            return run(
                    PoolOperationsServiceGrpc.getPauseMethod(),
                    request.build(),
                    response -> text(response.getOutlook()));
        }

        private String text(Outlook outlook) {
            String until = outlook.hasWithinMs()
                    ? " for " + HumanDuration.exact(outlook.getWithinMs())
                    : " until 'coordctl resume " + pool + "'";
            return pool + " is paused" + until + ". "
                    + (outlook.getPrimary().isEmpty()
                            ? "It has no primary, and only the last primary can take the lease again."
                            : outlook.getPrimary()
                                    + " stays primary. If its lease ends, no other instance takes over.");
        }
    }

    @Command(
            name = "resume",
            description = "Resume automatic failover after 'coordctl pause'.",
            footer = {
                "",
                "  coordctl resume orders",
            })
    public static final class ResumeCommand extends PoolOperation {

        @Override
        public Integer call() {
            return run(
                    PoolOperationsServiceGrpc.getResumeMethod(),
                    ResumeRequest.newBuilder()
                            .setPool(pool)
                            .setRequestedBy(requester.requestedBy(context))
                            .setComment(requester.comment())
                            .build(),
                    response -> "Automatic failover is resumed for " + pool + ". " + primary(response.getOutlook()));
        }
    }

    @Command(
            name = "call-off",
            description = "Cancel a running switchover or failover. The primary stays primary.",
            footer = {
                "",
                "  coordctl call-off orders --comment 'wrong pool'",
            })
    public static final class CallOffCommand extends PoolOperation {

        @Override
        public Integer call() {
            Pool before = fetchPool();
            return run(
                    PoolOperationsServiceGrpc.getCallOffHandoverMethod(),
                    CallOffHandoverRequest.newBuilder()
                            .setPool(pool)
                            .setRequestedBy(requester.requestedBy(context))
                            .setComment(requester.comment())
                            .build(),
                    response -> text(before, response.getOutlook()));
        }

        private static String text(Pool before, Outlook outlook) {
            boolean wasAskedToStop = before.getState() == PoolState.POOL_STATE_DRAINING;
            return wasAskedToStop
                            && outlook.getPrimary().equals(before.getPrimary().getInstanceId())
                    ? outlook.getPrimary() + " stays primary of " + before.getName() + "."
                    : "No handover is running in " + before.getName() + ". " + primary(outlook);
        }
    }

    @Command(
            name = "cordon",
            description = {
                "Prevent an instance from being primary.",
                "If it is the primary now, it is asked to stop, and its lease is no longer renewed.",
            },
            footer = {
                "",
                "  coordctl cordon orders app-1 --for 1h --comment 'disk swap'",
            })
    public static final class CordonCommand extends PoolOperation {

        @Parameters(index = "1", paramLabel = "INSTANCE", description = "The instance; must be known to the pool.")
        private String instance = "";

        @Option(
                names = "--for",
                paramLabel = "DURATION",
                description = "How long, such as 1h; at most 365d. Default: until 'coordctl uncordon'.")
        @Nullable
        private Duration length;

        @Override
        public Integer call() {
            CordonRequest.Builder request = CordonRequest.newBuilder()
                    .setPool(pool)
                    .setInstanceId(instance)
                    .setRequestedBy(requester.requestedBy(context))
                    .setComment(requester.comment());
            if (length != null) {
                request.setForMs(length.toMillis());
            }
            Pool before = fetchPool();
            return run(
                    PoolOperationsServiceGrpc.getCordonMethod(),
                    request.build(),
                    response -> text(response.getOutlook(), before));
        }

        private String text(Outlook outlook, Pool before) {
            String until = outlook.hasWithinMs() ? " for " + HumanDuration.exact(outlook.getWithinMs()) : "";
            return instance + " is cordoned" + until + " and can't be primary."
                    + (outlook.getPrimary().equals(instance)
                            ? " It is the primary now, so it is asked to stop, and its lease is no longer renewed. "
                                    + successor(before)
                            : "");
        }
    }

    @Command(
            name = "uncordon",
            description = "Allow a cordoned instance to be primary again.",
            footer = {
                "",
                "  coordctl uncordon orders app-1",
            })
    public static final class UncordonCommand extends PoolOperation {

        @Parameters(index = "1", paramLabel = "INSTANCE", description = "The instance.")
        private String instance = "";

        @Override
        public Integer call() {
            return run(
                    PoolOperationsServiceGrpc.getUncordonMethod(),
                    UncordonRequest.newBuilder()
                            .setPool(pool)
                            .setInstanceId(instance)
                            .setRequestedBy(requester.requestedBy(context))
                            .setComment(requester.comment())
                            .build(),
                    response -> instance + " is no longer cordoned. " + primary(response.getOutlook()));
        }
    }

    @Command(
            name = "delete",
            description = {
                "Delete a pool with its instances, settings and history.",
                "Stop the instances first, because the next check-in creates the pool again. If the pool has a primary,",
                "no lease is granted under this name until the primary's lease has ended.",
            },
            footer = {
                "",
                "  coordctl pool delete orders",
            })
    public static final class PoolDeleteCommand extends PoolOperation {

        @Option(names = "--yes", description = "Do not ask for confirmation.")
        private boolean yes;

        @Override
        public Integer call() {
            DeletePoolResponse response;
            try (ClusterClient cluster = context.clusterClient()) {
                if (!yes && !context.confirm(warning(PoolQueries.fetch(cluster, pool)), pool)) {
                    return ExitStatus.FAILED.code();
                }
                response = cluster.writeOnce(
                        PoolOperationsServiceGrpc.getDeletePoolMethod(),
                        DeletePoolRequest.newBuilder()
                                .setPool(pool)
                                .setRequestedBy(requester.requestedBy(context))
                                .setComment(requester.comment())
                                .build());
            }
            Outlook outlook = response.getOutlook();
            context.printResult(
                    response,
                    pool + " is deleted."
                            + (outlook.hasWithinMs()
                                    ? " No lease is granted under this name for "
                                            + HumanDuration.roughAtMost(outlook.getWithinMs())
                                            + ", because the last primary may still use its lease."
                                    : ""));
            return 0;
        }

        private List<String> warning(Pool current) {
            List<String> lines = new ArrayList<>();
            lines.add("This deletes " + pool + " with "
                    + Formats.count(Integer.toUnsignedLong(current.getInstances()), "instance") + " ("
                    + current.getLive()
                    + " live), its settings and its history.");
            if (current.hasPrimary()) {
                lines.add(current.getPrimary().getInstanceId()
                        + " is the primary and is asked to stop. No lease is granted under this name for "
                        + HumanDuration.roughAtMost(current.getLeaseRemainingMs()) + ", until its lease has ended.");
            }
            if (current.getLive() > 0) {
                lines.add("Stop its instances first: the next check-in creates the pool again, with default settings.");
            }
            return lines;
        }
    }
}
