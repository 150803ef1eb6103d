package dev.coordinator.server.node;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.lease.StatedLease;
import dev.coordinator.server.api.call.DefaultLease;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.runtime.DevOptions;
import dev.coordinator.server.node.runtime.NodeRunner;
import dev.coordinator.server.raft.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Runs a cluster of one node in this process, for development and tests. */
@CommandLine.Command(
        name = "dev",
        description = {
            "Run a single node on loopback without configuration, for development and tests.",
            "",
            "It runs the same code as in production, without replication."
        })
public final class DevCommand extends NodeCommand {

    private static final String CLUSTER = "dev";

    @CommandLine.Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Keep the data there for the next start. Default: a temporary folder.")
    private @Nullable Path data;

    @CommandLine.Option(names = "--api-port", paramLabel = "PORT", description = "Default: ${DEFAULT-VALUE}.")
    private int apiPort = ConfigurationLoader.DEFAULT_API_PORT;

    @CommandLine.Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "For HTTP; 0 turns it off. Default: ${DEFAULT-VALUE}.")
    private int httpPort = ConfigurationLoader.DEFAULT_HTTP_PORT;

    @CommandLine.Option(names = "--raft-port", paramLabel = "PORT", description = "Default: ${DEFAULT-VALUE}.")
    private int raftPort = ConfigurationLoader.DEFAULT_RAFT_PORT;

    @CommandLine.Option(names = "--dns-port", paramLabel = "PORT", description = "For DNS. Default: off.")
    private int dnsPort;

    @CommandLine.Option(
            names = "--lease-ttl",
            paramLabel = "DURATION",
            description = "Lease of pools for which neither an operator nor the application has set one: 1s to 3h."
                    + " With 10s, a trial fails over in seconds. Default: 120s.")
    private @Nullable String leaseTtl;

    @CommandLine.Option(
            names = "--small-epochs",
            description = "Count epochs from 1. By default they begin at the clock, so that running applications and"
                    + " their fences accept a new node.")
    private boolean hasSmallEpochs;

    @CommandLine.Option(
            names = "--all-interfaces",
            description = "Listen on all network interfaces, so that a container can publish the ports. There is no TLS"
                    + " and no authentication: every caller may do everything.")
    private boolean onAllInterfaces;

    @Override
    public Integer call() throws Exception {
        if (data != null) {
            return run(data, () -> {});
        }
        TemporaryFolder temporary = TemporaryFolder.named("coordinator-dev-");
        try {
            return run(temporary.path(), temporary::delete);
        } finally {
            temporary.delete();
        }
    }

    private int run(Path folder, Runnable afterwards) throws Exception {
        NodeConfiguration configuration = configuration(folder);
        DevOptions options = new DevOptions(defaultLease(), !hasSmallEpochs);
        requireOwn(folder, configuration.node().id());
        LoggingSetup.apply(configuration.log());
        return new NodeRunner(configuration, options, time())
                .runUntilStopped(
                        () -> bootstrapIfNew(folder, configuration), () -> printUsageHints(configuration), afterwards);
    }

    private DefaultLease defaultLease() {
        if (leaseTtl == null) {
            return DefaultLease.NONE;
        }
        long millis = DurationText.parse(leaseTtl)
                .filter(ttl -> ttl.compareTo(Duration.ofMillis(StatedLease.MIN_MILLIS)) >= 0
                        && ttl.compareTo(Duration.ofMillis(StatedLease.MAX_MILLIS)) <= 0)
                .orElseThrow(
                        () -> wrongArguments("--lease-ttl must be a duration from 1s to 3h, not \"" + leaseTtl + '"'))
                .toMillis();
        return new DefaultLease(millis);
    }

    private void printUsageHints(NodeConfiguration configuration) {
        PrintWriter out = out();
        out.printf(
                "Development node listens on %s. Data: %s%n",
                configuration.api().listen(), configuration.node().dataDir());
        HostPort local = configuration.self().api();
        out.printf("Try: coordctl --endpoints %s status%n", local);
        configuration
                .http()
                .listen()
                .map(http -> new HostPort(local.host(), http.port()))
                .ifPresent(http -> out.printf(
                        "Or:  curl -X POST http://%s/v1/pools/billing/instances/a:checkIn%n"
                                + "Web console: http://%s/%n",
                        http, http));
        configuration
                .dns()
                .listen()
                .ifPresent(dns -> out.printf(
                        "DNS: dig @%s -p %d billing.primary.%s%n",
                        local.host(), dns.port(), configuration.dns().zone()));
        if (leaseTtl == null) {
            out.println("A failover takes up to 2 minutes. For seconds, start it with --lease-ttl 10s.");
        }
        out.flush();
    }

    private NodeConfiguration configuration(Path folder) {
        try {
            return ConfigurationLoader.development(
                    folder, apiPort, httpPort, raftPort, dnsPort, CLUSTER, onAllInterfaces);
        } catch (IllegalArgumentException refused) {
            throw new CommandLine.ParameterException(spec.commandLine(), refused.getMessage(), refused);
        }
    }

    /** Refuses a folder with other data, and writes nothing. */
    private void requireOwn(Path folder, String node) throws IOException {
        boolean taken = Files.isDirectory(folder) && !isEmpty(folder);
        if (taken && !DataDirectory.belongsTo(folder, CLUSTER, new NodeId(node))) {
            throw wrongArguments("--data: " + folder + " contains other data than that of an earlier "
                    + spec.qualifiedName() + "; use an empty or new folder");
        }
    }

    private static void bootstrapIfNew(Path folder, NodeConfiguration configuration) throws IOException {
        if (!Files.isDirectory(folder) || isEmpty(folder)) {
            DataDirectory.bootstrap(
                    folder, CLUSTER, new NodeId(configuration.node().id()));
        }
    }

    private static boolean isEmpty(Path folder) throws IOException {
        try (var entries = Files.list(folder)) {
            return entries.findAny().isEmpty();
        }
    }

    /** Temporary folder that is deleted after use. */
    public record TemporaryFolder(Path path) {

        private static final Logger LOG = LoggerFactory.getLogger(TemporaryFolder.class);

        /** Chooses a unique name; the caller creates the folder. */
        static TemporaryFolder named(String prefix) {
            String name = prefix + Long.toUnsignedString(new SecureRandom().nextLong());
            return new TemporaryFolder(Path.of(System.getProperty("java.io.tmpdir"), name));
        }

        /** Deletes it with its contents; logs a failure. Idempotent. */
        public void delete() {
            try {
                DurableFiles.deleteRecursively(path);
            } catch (IOException failed) {
                LOG.warn("event=temporary-folder-left path={} why=\"{}\"", path, failed.toString());
            }
        }
    }
}
