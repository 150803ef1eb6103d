package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.server.cluster.AddressChanges;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ConfigurationOptions;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.runtime.ConfigurationMapper;
import dev.coordinator.server.node.runtime.NodeTlsContexts;
import dev.coordinator.server.node.runtime.StartupChecks;
import dev.coordinator.server.raft.AddressChangeFile;
import dev.coordinator.server.raft.ClusterProbe;
import dev.coordinator.server.raft.RaftNodeConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;

/** Gives a stopped node new addresses for the nodes of its cluster, when too many have moved to elect a leader. */
@CommandLine.Command(
        name = "readdress",
        description = {
            "Use the addresses in cluster.nodes, after most or all nodes have moved.",
            "",
            "Run it on every node, while that is stopped, with the same cluster.nodes.",
            "Log, votes and leases stay as they are. No node joins or leaves. With a leader,",
            "use `coordctl cluster move` instead."
        },
        footer = {"", "  coordinator-server readdress --config FILE", "  coordinator-server --config FILE"})
public final class ReaddressCommand extends NodeCommand {

    @CommandLine.Mixin
    private ConfigurationOptions configuration = new ConfigurationOptions();

    @CommandLine.Option(
            names = "--even-if-others-answer",
            description =
                    "Continue although something listens at an old address: another program, or a node that has both.")
    private boolean evenIfOthersAnswer;

    @Override
    public Integer call() throws Exception {
        LoggingSetup.applyToCommand();
        readdress(configuration.load(this));
        return ServerExitStatus.OK;
    }

    /** Does the work of this command for another one. */
    static void readdress(NodeConfiguration loaded, CommandLine.Model.CommandSpec caller)
            throws IOException, InterruptedException {
        ReaddressCommand command = new ReaddressCommand();
        command.spec = caller;
        command.readdress(loaded);
    }

    private void readdress(NodeConfiguration loaded) throws IOException, InterruptedException {
        NodeTlsContexts tls = StartupChecks.requireFiles(loaded, time());
        List<String> missing = tls.missingNames(loaded.self());
        if (!missing.isEmpty()) {
            throw usage(String.join("\n", missing));
        }
        RaftNodeConfig settings = ConfigurationMapper.raft(loaded, tls.raft());
        NodeUser user = NodeUser.ofDataDirectory(settings.directory());
        AddressChanges changes = AddressChangeFile.replace(settings, known -> {
            user.own(settings.directory());
            return decide(known, ConfigurationMapper.roster(loaded), settings);
        });
        user.own(settings.directory());
        out().println(
                        changes.changes().isEmpty()
                                ? "Nothing to change: this node uses the addresses in cluster.nodes."
                                : "Do the same on the other nodes, and start them. Then update the endpoints of the clients.");
    }

    private AddressChanges decide(Roster known, Roster configured, RaftNodeConfig settings)
            throws CommandException, InterruptedException {
        AddressChanges changes;
        try {
            changes = AddressChanges.between(known, configured);
        } catch (IllegalArgumentException shared) {
            throw usage("cluster.nodes: " + shared.getMessage() + ". List every node of the cluster: "
                    + known.members().keySet());
        }
        if (!evenIfOthersAnswer) {
            requireOldAddressesUnused(changes, new ClusterProbe(settings, 0, time()));
        }
        PrintWriter out = out();
        for (ClusterMember old : known.members().values()) {
            String addresses = configured
                    .member(old.id())
                    .map(next -> old.isAt(next.api(), next.raft())
                            ? "stays at " + text(old)
                            : "moves from " + text(old) + " to " + text(next))
                    .orElse("is not in cluster.nodes, and stays at " + text(old));
            out.println("Node " + old.id() + " " + addresses + ".");
        }
        return changes;
    }

    private static String text(ClusterMember member) {
        return member.api() + " (raft " + member.raft() + ")";
    }

    /** Copies of the data directories would form a second cluster with the same id, and grant the same leases. */
    private static void requireOldAddressesUnused(AddressChanges changes, ClusterProbe probe)
            throws CommandException, InterruptedException {
        for (AddressChanges.AddressChange change : changes.changes()) {
            if (change.oldRaft().equals(change.raft())) {
                continue;
            }
            Optional<NodeId> found = probe.nodeAt(change.oldRaft());
            if (found.equals(Optional.of(change.node()))) {
                throw refusal("node " + change.node() + " still runs at " + change.oldRaft()
                        + ". Stop it, or correct cluster.nodes");
            }
            if (found.isEmpty() && probe.mayHaveNodeAt(change.oldRaft())) {
                throw refusal("something listens at " + change.oldRaft() + ", and node " + change.node()
                        + " may still run there: it would reject the certificate of a new host. Stop it. If another"
                        + " program listens there, add --even-if-others-answer");
            }
        }
    }

    private static CommandException refusal(String reason) {
        return CommandException.refusal(
                reason + ". Never run a node and a copy of it: two clusters would grant the same leases. Nothing was"
                        + " changed");
    }
}
