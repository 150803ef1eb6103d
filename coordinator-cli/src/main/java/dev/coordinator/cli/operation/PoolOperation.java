package dev.coordinator.cli.operation;

import com.google.protobuf.MessageOrBuilder;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.RequesterOptions;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import io.grpc.MethodDescriptor;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Command that changes one pool on behalf of an operator. */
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
        if (!successorId(before).isEmpty()) {
            return "Then " + successorId(before) + " takes over.";
        }
        return before.getPaused()
                ? "The pool is paused, so no other instance takes over. To end the pause: coordctl resume "
                        + before.getName()
                : "No other instance can take over.";
    }

    /** The id of that instance; empty if there is none. */
    static String successorId(Pool before) {
        if (!before.getTarget().isEmpty()) {
            return before.getTarget();
        }
        return before.getPaused() || before.getNextInLineCount() == 0 ? "" : before.getNextInLine(0);
    }

    static String primary(Outlook outlook) {
        if (!outlook.getPrimary().isEmpty()) {
            return outlook.getPrimary() + " is primary.";
        }
        return outlook.getSuccessor().isEmpty()
                ? "There is no primary."
                : "There is no primary yet; " + outlook.getSuccessor() + " takes over next.";
    }
}
