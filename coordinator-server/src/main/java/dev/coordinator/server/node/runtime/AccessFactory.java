package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.metrics.AccessMetrics;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates access control and audit log from the configuration. */
public final class AccessFactory {

    private static final Logger LOG = LoggerFactory.getLogger(AccessFactory.class);

    private AccessFactory() {}

    /**
     * Reads the access file, if there is one, and checks that the audit log can be written.
     *
     * @param writer writes the audit log, one task after the other; rejects tasks when its queue is full
     * @throws IOException if either fails, with all errors and their places
     */
    static ApiSecurity open(NodeConfiguration configuration, MetricsRegistry registry, Executor writer, Time time)
            throws IOException {
        AccessMetrics metrics = registry.access();
        AuditLog audit = AuditLog.open(configuration.log().auditFile(), writer, metrics::recordLostAuditLine);
        Optional<AccessControl> access = rules(configuration, metrics, time);
        // Starts to fetch the keys of issuers, so that they have arrived before the first caller.
        access.ifPresent(AccessControl::tick);
        return new ApiSecurity(
                access,
                audit,
                metrics::recordLimitReached,
                metrics::recordFailedHandshake,
                registry.checkIns()::recordCheckpointWrite);
    }

    /** Reads the access file, if there is one. Warns if there is none and other machines can reach the API. */
    static Optional<AccessControl> rules(NodeConfiguration configuration, AccessMetrics metrics, Time time)
            throws ConfigurationException {
        Optional<Path> file = configuration.api().access();
        if (file.isPresent()) {
            return Optional.of(AccessControl.open(file.get(), metrics, time));
        }
        warn(configuration);
        return Optional.empty();
    }

    /**
     * Checks an access file, and returns it with the files that it names.
     *
     * @throws ConfigurationException if it can't be used, with all errors and their places
     */
    public static List<Path> requireFile(Path access, Time time) throws ConfigurationException {
        return AccessControl.open(access, new MetricsRegistry(ServerVersion.current()).access(), time)
                .files();
    }

    private static void warn(NodeConfiguration configuration) {
        boolean exposed = !configuration.api().listen().isLoopback()
                || configuration
                        .http()
                        .listen()
                        .filter(http -> !http.isLoopback())
                        .isPresent();
        if (exposed) {
            boolean certified = configuration.api().tls().clientAuth() == ClientAuth.REQUIRED;
            LOG.warn(
                    "event=everybody-may-everything api={} http={} why=\"{} may do everything, as any"
                            + " instance. Set api.access to an access file\"",
                    configuration.api().listen(),
                    configuration.http().listen().map(HostPort::toString).orElse("off"),
                    certified
                            ? "everybody with a certificate of the client authority"
                            : "every caller that reaches the API");
        }
    }
}
