package dev.coordinator.server.node.runtime;

import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.net.FileDescriptors;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.common.net.UnixSocketFile;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.UnixSocket;
import dev.coordinator.server.membership.RulesFloor;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.server.raft.ClusterProbe;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.raft.StoredRules;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks of what a node needs besides its data, before it takes part in elections.
 *
 * <p>A node that fails later would become leader, crash, restart and become leader again.
 */
public final class StartupChecks {

    private static final Logger LOG = LoggerFactory.getLogger(StartupChecks.class);

    private StartupChecks() {}

    /**
     * Checks the files that the configuration names. Changes nothing.
     *
     * @return the certificates
     * @throws IOException if one can't be used, with the reason
     */
    public static NodeTlsContexts requireFiles(NodeConfiguration configuration, Time time) throws IOException {
        NodeTlsContexts tls = NodeTlsContexts.open(configuration, time);
        Optional<String> distrust = tls.raft().flatMap(ListenerTls::findDistrust);
        if (distrust.isPresent()) {
            throw usage(distrust.get());
        }
        AccessFactory.rules(configuration, new MetricsRegistry(ServerVersion.current()).access(), time);
        WebhookFactory.requireFiles(configuration, time);
        requireAuditFile(configuration);
        return tls;
    }

    /**
     * Asks the other nodes for their release. A starting node only logs the result, because a majority may need it.
     *
     * @throws CommandException if one of them doesn't work with this release
     */
    public static void requireNoTooOldNode(NodeConfiguration configuration, NodeTlsContexts tls, Time time)
            throws CommandException, InterruptedException {
        List<NodeId> tooOld =
                new ClusterProbe(ConfigurationMapper.raft(configuration, tls.raft()), 0, time).findTooOldNodes();
        if (!tooOld.isEmpty()) {
            throw usage("this release doesn't work with nodes of a release before " + RulesFloor.RELEASE + ": "
                    + tooOld.stream().map(NodeId::value).collect(Collectors.joining(", "))
                    + ". Upgrade all nodes to " + RulesFloor.RELEASE + " first");
        }
    }

    /** Returns a warning if the start of this node may raise the rules, and so end the way back to an older release. */
    public static Optional<String> warningOfOldRules(NodeConfiguration configuration) {
        return StoredRules.ofLatestSnapshot(configuration.node().dataDir())
                .filter(stored -> !stored.isAtLeast(RulesFloor.VERSION))
                .map(stored -> "the latest snapshot of this node has version " + stored.number()
                        + " of the lease rules. Unless the upgrade to " + RulesFloor.RELEASE
                        + " was finalized since, this release finalizes it at its start, also if it is held."
                        + " That ends the way back to 1.6.0 and earlier releases");
    }

    /**
     * Checks the audit file. Call it before logging is configured, which would print a stack trace.
     *
     * @throws IOException if it can't be written, with the reason
     */
    public static void requireAuditFile(NodeConfiguration configuration) throws IOException {
        Optional<Path> audit = configuration.log().auditFile();
        if (audit.isPresent()) {
            Path place = DurableFiles.nearestExisting(audit.get());
            boolean isFile = place.equals(audit.get().toAbsolutePath());
            if (!Files.isWritable(place) || Files.isDirectory(place) == isFile) {
                throw AuditLog.unusable(
                        audit.get(),
                        Files.getFileStore(place).isReadOnly() ? ServerExitStatus.CANNOT_START : ServerExitStatus.USAGE,
                        isFile && Files.isDirectory(place) ? "it is a folder" : "no permission to write " + place);
            }
        }
    }

    /** Warns if the limit of file descriptors allows fewer connections than the configuration does. */
    static void warnOfFewDescriptors(NodeConfiguration configuration) {
        int configured = configuration.api().limits().maxConnections()
                + (configuration.http().listen().isPresent()
                        ? configuration.http().maxConnections()
                        : 0);
        int possible = FileDescriptors.forClients().max();
        if (possible < configured) {
            LOG.warn(
                    "event=few-file-descriptors connections={} configured={} then=\"raise the hard limit of open files\"",
                    possible,
                    configured);
        }
    }

    /** @throws IOException if an address is in use, or isn't one of this machine */
    static void requireFreeAddresses(NodeConfiguration configuration) throws IOException {
        try {
            requireAllFree(configuration);
        } catch (IOException taken) {
            // A second process of this node is refused for its data directory. That exit status says
            // that a retry doesn't help.
            DataDirectory.open(
                            configuration.node().dataDir(),
                            configuration.cluster().id(),
                            new NodeId(configuration.node().id()))
                    .close();
            throw taken;
        }
    }

    private static void requireAllFree(NodeConfiguration configuration) throws IOException {
        requireFree("api.listen", configuration.api().listen());
        Optional<HostPort> http = configuration.http().listen();
        if (http.isPresent()) {
            requireFree("http.listen", http.get());
        }
        Optional<HostPort> dns = configuration.dns().listen();
        if (dns.isPresent()) {
            requireFree("dns.listen", dns.get());
        }
        for (UnixSocket socket :
                List.of(configuration.api().unix(), configuration.http().unix())) {
            Optional<UnixListenAddress> place = ConfigurationMapper.listenAddress(socket);
            if (place.isPresent()) {
                requireFree(place.get());
            }
        }
    }

    private static void requireFree(UnixListenAddress place) throws IOException {
        try {
            UnixSocketFile.prepare(place).remove();
        } catch (IOException unusable) {
            throw new IOException("can't listen on " + place.path() + ": " + unusable.getMessage(), unusable);
        }
    }

    private static void requireFree(String key, HostPort address) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(address.host(), address.port()));
        } catch (IOException taken) {
            throw new IOException(key + ": can't listen on " + address + ": " + taken.getMessage(), taken);
        }
    }
}
