package dev.coordinator.server.node;

import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.io.OperatingSystem;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.membership.RulesFloor;
import dev.coordinator.server.node.command.ConfigurationOptions;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.command.ServerInvocation;
import dev.coordinator.server.node.runtime.DevOptions;
import dev.coordinator.server.node.runtime.NodeRunner;
import dev.coordinator.server.node.runtime.NodeTlsContexts;
import dev.coordinator.server.node.runtime.StartupChecks;
import dev.coordinator.server.node.runtime.SystemdNotifier;
import dev.coordinator.server.node.setup.BootstrapCommand;
import dev.coordinator.server.node.setup.ConfigureCommand;
import dev.coordinator.server.node.setup.InstallCommand;
import dev.coordinator.server.node.setup.JoinCommand;
import dev.coordinator.server.node.setup.NodeUserAccess;
import dev.coordinator.server.node.setup.ReaddressCommand;
import dev.coordinator.server.node.setup.RecoverCommand;
import dev.coordinator.server.node.setup.Restore;
import dev.coordinator.server.node.setup.Restore.RestoreOptions;
import dev.coordinator.server.node.setup.RestoreCommand;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Runs a node until it is stopped. */
@CommandLine.Command(
        name = "coordinator-server",
        description = "Run one node of a coordinator cluster until SIGTERM or Ctrl-C.",
        subcommands = {
            InstallCommand.class,
            ConfigureCommand.class,
            BootstrapCommand.class,
            JoinCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            ReaddressCommand.class,
            DevCommand.class,
            ServerCommand.NewClusterIdCommand.class,
            ServerCommand.CheckCommand.class
        },
        footer = {
            "",
            "New cluster: `coordctl setup`, and then `coordinator-server install` on every",
            "node. With your own certificates: `coordinator-server configure --help`.",
            "With your own configuration, on every node, with the same cluster.id and nodes:",
            "  coordinator-server bootstrap --config FILE",
            "  coordinator-server --config FILE",
            "",
            "New node of a running cluster, before `coordctl cluster add`:",
            "  coordinator-server join --config FILE",
            "  coordinator-server --config FILE",
            "",
            "New cluster from a backup: `coordinator-server restore --help`.",
            "After most nodes are permanently lost: `coordinator-server recover --help`.",
            "After most nodes got new addresses: `coordinator-server readdress --help`.",
            "",
            "Exit status",
            "  143, 130  stopped by SIGTERM or Ctrl-C",
            "  2         wrong command line, configuration, or file that it names",
            "  3         data directory or backup refused",
            "  4         can't start: a port is in use, the disk is full",
            "  70        stopped itself after a failure",
            "  137       killed, or out of memory"
        })
public final class ServerCommand extends NodeCommand implements ServerInvocation {

    @CommandLine.Mixin
    private ConfigurationOptions configuration = new ConfigurationOptions();

    private final Time time;
    private final Map<String, String> environment;

    /** For the writer of the manual pages, which finds this class by its name. */
    public ServerCommand() {
        this(Time.system(), System.getenv());
    }

    ServerCommand(Time time, Map<String, String> environment) {
        this.time = time;
        this.environment = environment;
    }

    @Override
    public Time time() {
        return time;
    }

    @Override
    public Map<String, String> environment() {
        return environment;
    }

    @Override
    public Integer call() throws Exception {
        NodeConfiguration loaded = configuration.load(this);
        if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
            throw usage("a node of a cluster needs Linux; on Windows, use: coordinator-server dev");
        }
        StartupChecks.requireAuditFile(loaded);
        LoggingSetup.apply(loaded.log());
        return new NodeRunner(loaded, DevOptions.NONE, time)
                .runUntilStopped(() -> {}, () -> SystemdNotifier.reportReady(environment, time), () -> {});
    }

    /** Validation of a configuration and the files that it names, without starting a node. */
    @CommandLine.Command(
            name = "check",
            description = {
                "Checks a configuration and the files that it names.",
                "These are access rules, certificates, keys and secrets. Starts and changes nothing.",
                "If root runs it, the owner of the data directory must be able to read them.",
                "If the node has run before, no other node may have a release before " + RulesFloor.RELEASE + ".",
                "Warns if its start would finalize the upgrade to that release.",
                "",
                "Ends with 0 if a node can use them, else with 2 and the reasons."
            })
    static final class CheckCommand extends NodeCommand {

        @CommandLine.Mixin
        private ConfigurationOptions configuration = new ConfigurationOptions();

        @Override
        public Integer call() throws Exception {
            LoggingSetup.applyToCommand();
            NodeConfiguration loaded = configuration.load(this);
            NodeTlsContexts tls = StartupChecks.requireFiles(loaded, time());
            // Only a warning: clients may use another name, and a running cluster has its own list of addresses.
            tls.missingNames(loaded.self()).forEach(each -> err().println("Warning: " + each));
            NodeUserAccess.require(loaded, err(), time());
            StartupChecks.requireNoTooOldNode(loaded, tls, time());
            StartupChecks.warningOfOldRules(loaded).ifPresent(warning -> err().println("Warning: " + warning));
            out().printf(
                            "The configuration of node %s of cluster %s is valid.%n",
                            loaded.node().id(), loaded.cluster().id());
            return ServerExitStatus.OK;
        }
    }

    /** Creates the id of a new cluster. */
    @CommandLine.Command(
            name = "new-cluster-id",
            description = "Print a new cluster id for cluster.id in the configuration of every node.",
            footer = {
                "",
                "  coordinator-server new-cluster-id",
                "  coordinator-server new-cluster-id --restore monday.backup"
            })
    static final class NewClusterIdCommand extends NodeCommand {

        @CommandLine.Option(
                names = "--restore",
                paramLabel = "BACKUP",
                description = "For a cluster that is restored from this backup. Valid for 24 h and for this file only.")
        private @Nullable Path backup;

        @CommandLine.Mixin
        private RestoreOptions options = new RestoreOptions();

        @Override
        public Integer call() throws Exception {
            out().println(backup == null ? random() : restored(backup));
            return ServerExitStatus.OK;
        }

        private String random() {
            if (!options.allText().isEmpty()) {
                throw wrongArguments(options.allText().strip() + " needs --restore BACKUP.");
            }
            return ConfigurationLoader.newClusterId(new SecureRandom());
        }

        /** Reports at once what every node would refuse. */
        private String restored(Path file) throws Exception {
            Restore restore = Restore.begin(BackupFile.read(file), options, time().millis());
            restore.state();
            restore.clockWarning().ifPresent(err()::println);
            return restore.id().text();
        }
    }
}
