package dev.coordinator.cli.setup;

import dev.coordinator.cli.setup.CaReplacement.CaStep;
import dev.coordinator.cli.setup.Inventory.CallerKind;
import dev.coordinator.cli.setup.Inventory.InventoryCaller;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.TextLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What the operator does after {@code coordctl setup}, as numbered steps with commands to copy. */
final class SetupSteps {

    private final SetupFolder folder;
    private final Inventory before;
    private final Inventory after;
    private final TextLayout layout;
    private final List<String> lines = new ArrayList<>();
    private int steps;

    SetupSteps(SetupFolder folder, Inventory before, Inventory after, TextLayout layout) {
        this.layout = layout;
        this.folder = folder;
        this.before = before;
        this.after = after;
    }

    List<String> lines() {
        return List.copyOf(lines);
    }

    /**
     * Adds the steps for a new cluster, or for a change of a running one.
     *
     * @param recertified the nodes that have new certificates or CAs
     * @param isPushed whether the running nodes have their access rules and certificates already
     */
    void change(List<InventoryNode> recertified, boolean isPushed, Optional<CaStep> caStep) {
        // First, because the later steps may need a token that the nodes don't know yet.
        install(recertified, isPushed);
        moveNodes();
        addNodes();
        removeNodes();
        if (before.isEmpty()) {
            checkCluster();
        }
        connect(caStep);
        endOldTokens(isPushed);
        caStep.ifPresent(step -> continueCaReplacement(step, isPushed));
    }

    private void endOldTokens(boolean isPushed) {
        List<String> names = after.callers().stream()
                .filter(caller -> caller.oldToken() != null)
                .map(InventoryCaller::name)
                .toList();
        if (!names.isEmpty()) {
            step("Only when all machines have the new connection file, revoke the old token:");
            command(setup() + " --end-old-token " + String.join(",", names) + (isPushed ? " --push" : ""));
        }
    }

    /**
     * Adds the steps for a restore.
     *
     * @param options for each {@code install}
     * @param hasAllTokens whether the folder has every token of the old cluster
     */
    void restore(Path backup, String options, boolean hasAllTokens) {
        step("Stop all nodes of the old cluster, and make sure that they never start again. Otherwise a pool can have"
                + " two primaries.");
        installPackage();
        step("Copy the backup and each node's file to its machine, and install it there:");
        for (InventoryNode node : after.nodes()) {
            String name = String.valueOf(backup.getFileName());
            boolean isPlain = quoted(Path.of(name)).equals(name);
            command("scp " + quoted(backup) + " " + scpHost(node) + (isPlain ? "" : "restore.backup"));
            installCommands(node, " --restore " + (isPlain ? name : "restore.backup") + options);
        }
        checkCluster();
        if (hasAllTokens && !before.isEmpty() && after.nodes().stream().allMatch(before::hasInPlace)) {
            lines.add("");
            lines.add("The connection files of the old cluster keep working.");
        }
        connect(Optional.empty());
    }

    void adoptRebuiltFolder(Optional<CaStep> caStep) {
        step(
                "Copy each node's file to its machine, and install it there. The nodes keep running. A caller that you have"
                        + " not named is removed, and one whose connection file was missing gets a new token:");
        after.nodes().forEach(node -> installCommands(node, " --overwrite"));
        copyConnectionFiles(after.callers());
        caStep.ifPresent(step -> continueCaReplacement(step, true));
    }

    private void continueCaReplacement(CaStep done, boolean isPushed) {
        String push = isPushed ? " --push" : "";
        switch (done) {
            case PREPARE -> {
                step("Only when every caller has its new connection file, give the nodes certificates of the new CA:");
                command(setup() + " --replace-ca switch" + push);
            }
            case SWITCH -> {
                step("When all applications work, stop trusting the old CA:");
                command(setup() + " --replace-ca finish" + push);
            }
            case FINISH ->
                step(
                        "If a key was stolen, restart the nodes one by one. That ends connections that were opened with it.");
        }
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
    private void install(List<InventoryNode> recertified, boolean isPushed) {
        boolean hasNewCallers = !before.callers().equals(after.callers());
        List<InventoryNode> nodes = after.nodes().stream()
                .filter(node -> isNew(node)
                        || (before.hasInPlace(node)
                                && (hasNewPlacement(node)
                                        || (!isPushed && (hasNewCallers || recertified.contains(node))))))
                .toList();
        if (nodes.isEmpty()) {
            return;
        }
        boolean hasNewNodes = nodes.stream().anyMatch(this::isNew);
        boolean restarts = nodes.stream().anyMatch(this::hasNewPlacement);
        if (hasNewNodes) {
            installPackage();
        }
        step("Copy each node's file to its machine, and install it there"
                + (restarts
                        ? ". A node restarts for its new site or role, so do one after the other:"
                        : hasNewNodes ? ":" : ". The nodes keep running:"));
        nodes.forEach(node -> installCommands(node, ""));
        if (!hasNewNodes && !restarts) {
            lines.add("   Or do that from here:");
            command(setup() + " --push");
        }
    }

    private boolean isNew(InventoryNode node) {
        return before.node(node.name()).isEmpty();
    }

    private boolean hasNewPlacement(InventoryNode node) {
        return before.node(node.name())
                .filter(old -> !old.siteName().equals(node.siteName()) || old.isWitness() != node.isWitness())
                .isPresent();
    }

    private void installPackage() {
        step("Install the package of Coordinator on each new machine. With the archive, unpack it in /opt instead,"
                + " and write /opt/coordinator-VERSION/bin/coordinator-server below.");
    }

    private void installCommands(InventoryNode node, String options) {
        command("scp " + quoted(folder.nodeFile(node)) + " " + scpHost(node));
        command("ssh -t " + node.host() + " sudo coordinator-server install " + node.name() + ".node" + options);
    }

    private static String scpHost(InventoryNode node) {
        return (node.host().contains(":") ? "[" + node.host() + "]" : node.host()) + ":";
    }

    /** With a leader, one node after the other. Without one, all at once. */
    private void moveNodes() {
        List<InventoryNode> moved = after.nodes().stream()
                .filter(node -> !isNew(node) && !before.hasInPlace(node))
                .toList();
        String copyData = "If it moves to another machine, install the package there, and move its data directory,"
                + " which is node.data_dir in its configuration, to /var/lib/coordinator/%s on that machine. Never start the"
                + " old one again.";
        if (moved.size() * 2 >= after.nodes().size()) {
            step("Stop each node. " + copyData.formatted("NODE"));
            step("Install each node with the new addresses:");
            after.nodes().forEach(node -> installCommands(node, " --readdress"));
            return;
        }
        for (InventoryNode node : moved) {
            step("Stop " + node.name() + ". " + copyData.formatted(node.name()));
            step("Give the cluster its new address, and install it there:");
            command(coordctl() + " cluster move " + node.name() + " --api " + quoted(node.api()) + " --raft "
                    + quoted(node.raft()) + " --no-wait");
            installCommands(node, "");
        }
    }

    private void addNodes() {
        for (InventoryNode node : after.nodes()) {
            if (node.joins() && isNew(node)) {
                step("Add " + node.name() + " to the running cluster:");
                command(coordctl() + " cluster add " + node.name() + " --api " + quoted(node.api()) + " --raft "
                        + quoted(node.raft()));
            }
        }
    }

    private void checkCluster() {
        step("Check the cluster:");
        command(coordctl() + " status");
    }

    private void connect(Optional<CaStep> caStep) {
        boolean concernsAll = !places(before).equals(places(after))
                || caStep.filter(step -> step != CaStep.SWITCH).isPresent();
        copyConnectionFiles(after.callers().stream()
                .filter(caller -> !(before.isEmpty() && caller.equals(operator())))
                .filter(caller -> concernsAll
                        || before.caller(caller.name())
                                .filter(old -> old.token().equals(caller.token()))
                                .isEmpty())
                .toList());
    }

    private static List<String> places(Inventory inventory) {
        return inventory.nodes().stream()
                .map(node -> node.api() + "@" + node.siteName())
                .toList();
    }

    private void copyConnectionFiles(List<InventoryCaller> callers) {
        if (callers.isEmpty()) {
            return;
        }
        boolean hasSites =
                callers.stream().anyMatch(caller -> !after.sitesOf(caller).isEmpty());
        step("Copy each connection file to the machines that use it, and set " + ConnectionFile.VARIABLE
                + " there to its path" + (hasSites ? ". An application has one for each site:" : ":"));
        for (InventoryCaller caller : callers) {
            if (after.sitesOf(caller).isEmpty()) {
                command(quoted(folder.connectionFile(caller)));
            }
            after.sitesOf(caller).forEach(site -> command(quoted(folder.connectionFile(caller, site))));
        }
    }

    /** The command for this folder. */
    String setup() {
        return "coordctl setup " + quoted(folder.path());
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
        return quoted(file.toString());
    }

    private static String quoted(String text) {
        return text.matches("[\\w@%+=,.:/-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
