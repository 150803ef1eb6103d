package dev.coordinator.command;

import dev.coordinator.client.ConnectionFile;
import java.util.Optional;

/**
 * Advice for a command that has reached no node at the default endpoint. That also happens on the machine of a node of
 * {@code coordctl setup}, which has no connection file of its own.
 */
public final class ConnectionAdvice {

    /** The {@linkplain CommandContext#endpointsSource source of the endpoints} if the user has named no cluster. */
    static final String DEFAULT_SOURCE = "the default";

    private ConnectionAdvice() {}

    /** Returns a clause without a full stop; empty if the user has named a cluster. */
    public static Optional<String> of(String endpointsSource) {
        return endpointsSource.equals(DEFAULT_SOURCE)
                ? Optional.of("a cluster of coordctl setup needs a connection file, also on a node: use --connection"
                        + " DIR/admin.connection, or set " + ConnectionFile.VARIABLE)
                : Optional.empty();
    }

    /** Prints the advice, if there is one. */
    public static void print(CommandContext context) {
        of(context.endpointsSource()).ifPresent(advice -> context.printDiagnostic("Note that " + advice + "."));
    }
}
