package dev.coordinator.cli.completion;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Hidden command that the scripts of {@link CompletionCommand} call at each Tab. It never fails, because a shell
 * has no place for errors.
 */
@Command(
        name = "complete",
        hidden = true,
        description = "List the completions of an unfinished command line; for shells.")
public final class CompleteCommand extends CliCommand {

    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final int MAX_NAMES = 200;

    private final Supplier<CommandLine> root;

    @Parameters(paramLabel = "WORD", arity = "0..*", description = "The words after coordctl, following '--'.")
    private List<String> words = List.of();

    /** @param root the command line with all commands */
    public CompleteCommand(Supplier<CommandLine> root) {
        this.root = root;
    }

    @Override
    public Integer call() {
        CommandLineCompletion completion = new CommandLineCompletion(root.get(), words);
        CommandContext overridden = context.withConnectionOptions(completion::value);
        completion.candidates(new ClusterNames(overridden)).forEach(candidate -> context.print(candidate.line()));
        return ExitStatus.OK.code();
    }

    /** Some of the names of pools and instances; none if the cluster does not respond quickly. */
    record ClusterNames(CommandContext context) {

        List<String> pools(String prefix) {
            ListPoolsRequest request = ListPoolsRequest.newBuilder()
                    .setPrefix(prefix)
                    .setPageSize(MAX_NAMES)
                    .setConsistency(Consistency.CONSISTENCY_STALE)
                    .build();
            return read(PoolServiceGrpc.getListPoolsMethod(), request).stream()
                    .flatMap(page -> page.getPoolsList().stream())
                    .map(Pool::getName)
                    .toList();
        }

        List<String> instances(String pool) {
            ListInstancesRequest request = ListInstancesRequest.newBuilder()
                    .setPool(pool)
                    .setPageSize(MAX_NAMES)
                    .setConsistency(Consistency.CONSISTENCY_STALE)
                    .build();
            return read(PoolServiceGrpc.getListInstancesMethod(), request).stream()
                    .flatMap(page -> page.getInstancesList().stream())
                    .map(Instance::getInstanceId)
                    .toList();
        }

        private <Q, A> Optional<A> read(MethodDescriptor<Q, A> method, Q request) {
            try (ClusterClient cluster = context.clusterClient(context.endpoints(), TIMEOUT)) {
                return Optional.of(cluster.read(method, request));
            } catch (ClusterUnavailableException | StatusRuntimeException unavailable) {
                return Optional.empty();
            }
        }
    }
}
