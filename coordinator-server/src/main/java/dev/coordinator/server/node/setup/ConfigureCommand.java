package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.text.QuotedText;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.setup.RecoverCommand.ClusterIdConfirmation;
import dev.coordinator.server.node.setup.Restore.RestoreOptions;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Sets up a node from options: configuration, certificates and data directory. */
@CommandLine.Command(
        name = "configure",
        description = {
            "Write the configuration of a node and create its data directory.",
            "",
            "Use the same --cluster on every node. Changes nothing if a check fails."
        },
        footer = {
            "",
            "On each of three machines, with the files of `coordctl certs pki`:",
            "  coordinator-server configure --node n1 --tls pki \\",
            "    --cluster n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3",
            "",
            "New node of a running cluster, before `coordctl cluster add`:",
            "  coordinator-server configure --node n4 --tls pki \\",
            "    --cluster n4=10.0.0.4 --join --cluster-id ID",
            "",
            "Node of a cluster that is restored from a backup:",
            "  coordinator-server configure --node n1 --tls pki \\",
            "    --cluster n1=10.0.0.1 --restore monday.backup --cluster-id ID"
        })
public final class ConfigureCommand extends NodeCommand {

    @CommandLine.Option(names = "--node", required = true, paramLabel = "ID", description = "Id of this node.")
    private String node = "";

    @CommandLine.Option(
            names = "--cluster",
            required = true,
            split = ",",
            paramLabel = "ID=HOST[:PORT]",
            description = "All nodes. Clients connect to PORT, by default 7400, and nodes to the next one.")
    private List<String> cluster = new ArrayList<>();

    @CommandLine.Option(
            names = "--tls",
            paramLabel = "DIR",
            description = "Folder with ca.crt, ID.crt and ID.key. They are copied to tls, beside the configuration.")
    private @Nullable Path tls;

    @CommandLine.Option(
            names = "--access",
            paramLabel = "FILE",
            description = "Access file: who may do what. It is copied to access.yaml, beside the configuration,"
                    + " with its key files."
                    + " Callers with a token then need no certificate.")
    private @Nullable Path access;

    @CommandLine.Option(
            names = "--operator",
            split = ",",
            paramLabel = "NAME",
            description = "Without --access: the client certificates that may do everything. Others may only check in"
                    + " and read. Default for a node that gets its first certificates: " + DefaultAccessRules.OPERATOR
                    + ".")
    private List<String> operators = new ArrayList<>();

    @CommandLine.Option(
            names = "--http",
            description = "Also serve HTTP at the node's address: for clients without gRPC, the web console and"
                    + " metrics. The port is " + ConfigurationLoader.DEFAULT_HTTP_PORT + ", or that of --http-port.")
    private boolean http;

    @CommandLine.Option(names = "--http-port", paramLabel = "PORT", description = "Like --http, on this port.")
    private @Nullable Integer httpPort;

    @CommandLine.Option(names = "--site", paramLabel = "NAME", description = "Data centre or zone of this node.")
    private @Nullable String site;

    @CommandLine.Option(
            names = "--witness",
            negatable = true,
            description = "This node votes, but leads only until another one can.")
    private @Nullable Boolean isWitness;

    @CommandLine.Option(
            names = "--insecure",
            description = "Accept connections from other machines without TLS. Only for isolated networks.")
    private boolean insecure;

    @CommandLine.Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description =
                    "The same on every node. Default: the one that the node has; for a new node with --tls, derived"
                            + " from ca.crt and --cluster.")
    private @Nullable String clusterId;

    @CommandLine.Option(names = "--join", description = "Join a running cluster instead of creating one.")
    private boolean join;

    @CommandLine.Option(
            names = "--restore",
            paramLabel = "BACKUP",
            description = "Start the new cluster from this backup. Needs the --cluster-id that"
                    + " `new-cluster-id --restore BACKUP` printed.")
    private @Nullable Path backup;

    @CommandLine.Mixin
    private RestoreOptions restoreOptions = new RestoreOptions();

    @CommandLine.Mixin
    private ClusterIdConfirmation confirmation = new ClusterIdConfirmation();

    @CommandLine.Option(
            names = "--config",
            paramLabel = "FILE",
            description = "File to write. Default: ${DEFAULT-VALUE}.")
    private Path file = NodeConfigurator.DEFAULT_CONFIG_FILE;

    @CommandLine.Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory. Default: that of the existing configuration, or /var/lib/coordinator/ID.")
    private @Nullable Path data;

    @CommandLine.Option(
            names = "--overwrite",
            description = "Replace an existing configuration. Settings that no option changes are kept.")
    private boolean overwrite;

    @Override
    public Integer call() throws Exception {
        LoggingSetup.applyToCommand();
        if (site != null && !SiteName.isValid(site)) {
            throw usage("--site must be " + SiteName.RULE + ", not " + QuotedText.of(site) + ".");
        }
        NodeConfigurator configurator = new NodeConfigurator(node, cluster, file, this)
                .tls(tls)
                .access(access)
                .operators(operators)
                .insecure(insecure)
                .clusterId(clusterId)
                .join(join)
                .restore(backup, restoreOptions, confirmation)
                .data(data)
                .settings(text -> {
                    Optional.ofNullable(site).ifPresent(name -> text.set("node.site", name));
                    Optional.ofNullable(isWitness).ifPresent(is -> text.set("node.witness", is));
                })
                .overwrite(overwrite);
        if (http || httpPort != null) {
            configurator.httpPort(httpPort == null ? ConfigurationLoader.DEFAULT_HTTP_PORT : httpPort);
        }
        NodeConfigurator.Configured result = configurator.configure();
        PrintWriter out = out();
        boolean isService = file.toAbsolutePath().equals(NodeConfigurator.DEFAULT_CONFIG_FILE);
        if (isService && NodeUser.runsAsRoot()) {
            SystemService.ofThisMachine(environment(), out, time()).enableIfInstalled();
        }
        out.println("Start the node: "
                + (isService
                        ? "systemctl restart coordinator-server"
                        : "coordinator-server --config " + file.toAbsolutePath()));
        if (join) {
            out.println((result.hasNewData() ? "Then add it: " : "If it is not in the cluster yet: ")
                    + JoinCommand.addCommand(result.configuration()));
        }
        return ServerExitStatus.OK;
    }
}
