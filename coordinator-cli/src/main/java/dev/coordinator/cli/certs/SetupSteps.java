package dev.coordinator.cli.certs;

import dev.coordinator.cli.certs.Inventory.CallerKind;
import dev.coordinator.cli.certs.Inventory.InventoryCaller;
import dev.coordinator.cli.certs.Inventory.InventoryNode;
import dev.coordinator.cli.text.Style;
import dev.coordinator.cli.text.TextLayout;
import dev.coordinator.client.ConnectionFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What the operator does after {@code coordctl setup}, as numbered steps with commands to copy. */
final class SetupSteps {

    private final SetupFolder folder;
    private final Inventory before;
    private final Inventory after;
    private final TextLayout layout;
    private final List<String> lines = new ArrayList<>();
    private int steps;

    private SetupSteps(SetupFolder folder, Inventory before, Inventory after, TextLayout layout) {
        this.layout = layout;
        this.folder = folder;
        this.before = before;
        this.after = after;
    }

    /** @param hasNewCertificates whether nodes that exist have got new certificates */
    static List<String> of(
            SetupFolder folder, Inventory before, Inventory after, boolean hasNewCertificates, TextLayout layout) {
        SetupSteps next = new SetupSteps(folder, before, after, layout);
        // First, because the later steps may need a token that the nodes don't know yet.
        next.install(hasNewCertificates);
        next.addNodes();
        next.removeNodes();
        next.connect();
        return next.lines;
    }

    private void removeNodes() {
        for (InventoryNode node : before.nodes()) {
            if (after.node(node.name()).isEmpty()) {
                step("Remove " + node.name() + " from the cluster, and then stop it:");
                command(coordctl() + " cluster remove " + node.name());
            }
        }
    }

    /** A new node alone doesn't concern the others: the running cluster has its own list of nodes. */
    private void install(boolean hasNewCertificates) {
        boolean concernsAll = hasNewCertificates || !before.callers().equals(after.callers());
        List<InventoryNode> nodes = after.nodes().stream()
                .filter(node -> concernsAll || !before.nodes().contains(node))
                .toList();
        if (nodes.isEmpty()) {
            return;
        }
        if (!before.nodes().containsAll(nodes)) {
            step("Install the package of Coordinator on each new machine. With the archive, unpack it in /opt instead,"
                    + " and write /opt/coordinator-VERSION/bin/coordinator-server below.");
        }
        step(
                before.nodes().containsAll(nodes)
                        ? "Copy each node's file to its machine, and install it there. The nodes keep running:"
                        : "Copy each node's file to its machine, and install it there:");
        for (InventoryNode node : nodes) {
            String host = node.host().contains(":") ? "[" + node.host() + "]" : node.host();
            command("scp " + quoted(folder.nodeFile(node)) + " " + host + ":");
            command("ssh -t " + node.host() + " sudo coordinator-server install " + node.name() + ".node");
        }
    }

    private void addNodes() {
        for (InventoryNode node : after.nodes()) {
            if (node.joins() && !before.nodes().contains(node)) {
                step("Add " + node.name() + " to the running cluster:");
                command(coordctl() + " cluster add " + node.name() + " --api " + node.api() + " --raft " + node.raft());
            }
        }
    }

    private void connect() {
        if (before.isEmpty()) {
            step("Check the cluster:");
            command(coordctl() + " status");
        }
        boolean hasOtherNodes = !before.nodes().equals(after.nodes());
        List<InventoryCaller> callers = after.callers().stream()
                .filter(caller -> !(before.isEmpty() && caller.equals(operator())))
                .filter(caller -> hasOtherNodes
                        || before.caller(caller.name())
                                .filter(old -> old.token().equals(caller.token()))
                                .isEmpty())
                .toList();
        if (!callers.isEmpty()) {
            step("Copy each connection file to the machines that use it, and set " + ConnectionFile.VARIABLE
                    + " there to its path:");
            callers.forEach(caller -> command(quoted(folder.connectionFile(caller))));
        }
    }

    private InventoryCaller operator() {
        return after.callers().stream()
                .filter(caller -> caller.kind() == CallerKind.OPERATOR)
                .findFirst()
                .orElseThrow();
    }

    private String coordctl() {
        return "coordctl --connection " + quoted(folder.connectionFile(operator()));
    }

    private void step(String text) {
        lines.add("");
        lines.addAll(layout.hanging(++steps + ". ", text, Style.PLAIN));
    }

    /** Not wrapped, so that it can be copied. */
    private void command(String text) {
        lines.add("     " + text);
    }

    private static String quoted(Path file) {
        String text = file.toString();
        return text.matches("[\\w@%+=,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
