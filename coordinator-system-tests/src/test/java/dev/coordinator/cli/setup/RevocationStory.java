package dev.coordinator.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import dev.coordinator.cli.setup.FolderCopy.SetupResult;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.revision.RevocationStore;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The life of a cluster's tokens, drawn from one seed. It checks three promises:
 *
 * <ol>
 *   <li>Once a push has exited with 0, no node of that cluster, or of one restored from a later backup, accepts a token
 *       that the push's folder has revoked.
 *   <li>A change for which {@code setup} has exited with 0 stays in its folder.
 *   <li>After two pushes at once, healthy nodes have the same rules.
 * </ol>
 */
final class RevocationStory {

    private static final int STEPS = 30;
    private static final int MAX_COPIES = 4;
    private static final int MAX_NODES = 5;

    /** What a search must have reached to mean anything. */
    enum StoryEvent {
        TOKEN_REVOKED,
        PUSH_REFUSED,
        PUSH_INCOMPLETE,
        PUSH_DURING_PUSH,
        SETUP_DURING_SETUP,
        NODE_ADDED_DURING_PUSH,
        REVOKED_TOKEN_INSTALLED,
        REVOKED_TOKEN_ON_NEW_NODE,
        REVOKED_TOKEN_ON_MOVED_NODE,
        RESTORED_WITH_OUTDATED_FOLDER
    }

    private record SavedBackup(Path file, Set<String> revoked) {}

    private final Path folder;
    private final SplittableRandom random;
    private final ManualTime time = new ManualTime();
    private final List<FolderCopy> copies = new ArrayList<>();
    private final List<SavedBackup> backups = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final Multiset<StoryEvent> events = EnumMultiset.create(StoryEvent.class);
    private Set<String> revoked = new HashSet<>();
    private SimulatedCluster cluster;
    private int numbers = 3;

    /** The copy from which the cluster was last changed. */
    private FolderCopy current;

    RevocationStory(Path folder, long seed) throws IOException {
        this.folder = folder;
        this.random = new SplittableRandom(seed);
        this.current = new FolderCopy(folder, time);
        offline(current, "--node=" + address(1) + "," + address(2) + "," + address(3), "--app=orders");
        this.cluster = new SimulatedCluster(folder, current.nodeFiles(), Map.of(), time);
        copies.add(current);
    }

    private static String address(int number) {
        return "127.0.0.1:" + (7400 + 10 * number);
    }

    /** All that has happened, for the report of a failure. */
    String log() {
        return String.join("\n", log);
    }

    Multiset<StoryEvent> run() throws IOException {
        runSeconds(3);
        copies.add(current.copy());
        pushTwiceAtOnce();
        for (int step = 0; step < STEPS; step++) {
            takeStep();
            requireRevokedTokensDead();
        }
        return events;
    }

    private void takeStep() throws IOException {
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4 -> push(anyCopy(), change());
            case 5 -> offline(anyCopy(), change());
            case 6, 7 -> copyFolder();
            case 8 -> install();
            case 9 -> installNewNode();
            case 10 -> replaceNode();
            case 11 -> moveNode();
            case 12 -> saveBackup();
            case 13 -> restore();
            case 14 -> removeNode();
            case 15, 16 -> disturb();
            default -> heal();
        }
    }

    private void requireRevokedTokensDead() {
        for (SimulatedMachine machine : cluster.machines()) {
            if (machine.running().isPresent()) {
                assertThat(revoked.stream()
                                .filter(token -> machine.rejection(token).isEmpty())
                                .count())
                        .as("revoked tokens that %s accepts", machine.self.id())
                        .isZero();
            }
        }
    }

    // --- Operators
    // -------------------------------------------------------------------------------------------------------

    private String[] change() {
        return pick(List.of(
                        "--remove=orders --app=orders",
                        "--remove=orders --app=orders",
                        "--remove=admin --operator=admin",
                        "--new-token=*",
                        "--end-old-token=*",
                        "--renew"))
                .split(" ", -1);
    }

    private FolderCopy anyCopy() {
        return random.nextInt(3) == 0 ? pick(copies) : current;
    }

    private void copyFolder() throws IOException {
        FolderCopy copy = current.copy();
        log.add("copy the " + copy);
        if (copies.size() == MAX_COPIES) {
            copies.remove(
                    pick(copies.stream().filter(each -> !each.equals(current)).toList()));
        }
        copies.add(copy);
    }

    private void offline(FolderCopy copy, String... options) {
        SetupResult result = copy.setup(
                (node, token, request) -> {
                    throw new AssertionError("setup has connected");
                },
                options);
        log.add("setup " + String.join(" ", options) + ": " + copy);
        assertThat(result.status()).as(result.output()).isZero();
    }

    /** Others act while a node works on one of its requests. */
    private void push(FolderCopy copy, String[] options) {
        List<String> addedMeanwhile = new ArrayList<>();
        push(copy, options, () -> {
            if (random.nextInt(5) == 0) {
                interfere(copy, addedMeanwhile);
            }
        });
        assertThat(copy.inventory().names())
                .as("callers whose setup has exited with 0")
                .containsAll(addedMeanwhile);
    }

    private void push(FolderCopy copy, String[] options, Runnable meanwhile) {
        List<String> all = new ArrayList<>(List.of(options));
        all.add("--push");
        log.add("begin setup " + String.join(" ", all) + " in the " + copy);
        SetupResult result = copy.setup(
                (node, token, request) -> cluster.serve(node, token, request, meanwhile), all.toArray(String[]::new));
        log.add("exit status " + result.status() + "\n"
                + result.output().indent(4).stripTrailing());
        if (result.status() == 0) {
            current = copy;
            count(StoryEvent.TOKEN_REVOKED, revoked.addAll(copy.revokedTokens()));
        }
        count(StoryEvent.PUSH_INCOMPLETE, result.status() == 4);
        count(StoryEvent.PUSH_REFUSED, result.status() == 5);
    }

    private void interfere(FolderCopy inUse, List<String> added) {
        try {
            switch (random.nextInt(6)) {
                case 0 -> {
                    String name = "app" + ++numbers;
                    log.add("meanwhile, add " + name + " in the same folder");
                    events.add(StoryEvent.SETUP_DURING_SETUP);
                    PushTransport transport = (node, token, request) -> cluster.serve(node, token, request, () -> {});
                    if (inUse.setup(transport, "--app=" + name).status() == 0) {
                        added.add(name);
                    }
                }
                case 1 -> {
                    FolderCopy other = pick(copies);
                    if (!other.equals(inUse)) {
                        events.add(StoryEvent.PUSH_DURING_PUSH);
                        push(other, change(), () -> {});
                    }
                }
                case 2 -> {
                    replaceNode();
                    count(StoryEvent.NODE_ADDED_DURING_PUSH, addWaitingNodes());
                    runSeconds(3);
                }
                case 3 -> disturb();
                default -> runSeconds(2);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        requireRevokedTokensDead();
    }

    /** Two current copies, and three healthy nodes. The second push comes during any one request of the first. */
    private void pushTwiceAtOnce() throws IOException {
        FolderCopy first = current;
        FolderCopy second = first.copy();
        copies.add(second);
        int[] requestsBefore = {random.nextInt(2 * cluster.size())};
        push(first, new String[] {"--app=billing"}, () -> {
            if (requestsBefore[0]-- == 0) {
                push(second, new String[] {"--app=reports"}, () -> {});
            }
        });
        runSeconds(3);
        assertThat(cluster.machines().stream()
                        .map(machine -> machine.running()
                                .orElseThrow()
                                .access()
                                .inForce()
                                .digest())
                        .distinct())
                .as("access rules after two pushes at once")
                .hasSize(1);
    }

    // --- Nodes
    // -----------------------------------------------------------------------------------------------------------

    /** The node as a copy of the folder has it, if that is at its present address and in this cluster. */
    private Optional<InventoryNode> entryOf(SimulatedMachine machine, FolderCopy copy) {
        Inventory inventory = copy.inventory();
        return inventory
                .node(machine.self.id().value())
                .filter(node -> node.api().equals(machine.self.api().toString()) && isOfThisCluster(copy));
    }

    private boolean isOfThisCluster(FolderCopy copy) {
        return copy.inventory().clusterId().equals(cluster.id);
    }

    private boolean hasRevokedToken(FolderCopy copy) {
        return copy.tokens().stream().anyMatch(revoked::contains);
    }

    private void install() throws IOException {
        SimulatedMachine machine = pick(cluster.machines());
        FolderCopy copy = pick(copies);
        Optional<InventoryNode> node = entryOf(machine, copy);
        if (node.isPresent()) {
            log.add("install the " + copy + " on " + machine.self.id());
            count(StoryEvent.REVOKED_TOKEN_INSTALLED, hasRevokedToken(copy));
            machine.install(copy.fileOf(node.get()));
            runSeconds(2);
        }
    }

    private void installNewNode() throws IOException {
        FolderCopy copy = pick(copies);
        if (cluster.machines().size() < MAX_NODES
                && isOfThisCluster(copy)
                && copy.inventory().nodes().size() < MAX_NODES) {
            String name = "n" + ++numbers;
            offline(copy, "--node=" + name + "=" + address(numbers));
            join(copy, copy.inventory().node(name).orElseThrow());
        }
    }

    private void replaceNode() throws IOException {
        FolderCopy copy = pick(copies);
        SimulatedMachine lost = pick(cluster.machines());
        Optional<InventoryNode> node = entryOf(lost, copy);
        // A change of the nodes needs a quorum.
        if (node.isPresent()
                && cluster.machines().stream().filter(cluster::isMember).count() > 2) {
            join(copy, node.get());
        }
    }

    private void join(FolderCopy copy, InventoryNode node) throws IOException {
        log.add("install " + node.name() + " from the " + copy + ", to join");
        count(StoryEvent.REVOKED_TOKEN_ON_NEW_NODE, hasRevokedToken(copy));
        cluster.installJoining(node.api(), copy.fileOf(node));
    }

    /** Returns whether there was one. */
    private boolean addWaitingNodes() {
        List<SimulatedMachine> waiting = cluster.machines().stream()
                .filter(machine -> !cluster.isMember(machine))
                .toList();
        for (SimulatedMachine machine : waiting) {
            log.add("add " + machine.self.id() + " to the cluster");
            cluster.add(machine);
        }
        return !waiting.isEmpty();
    }

    private void removeNode() {
        SimulatedMachine machine = pick(cluster.machines());
        if (cluster.machines().stream().filter(cluster::isMember).count() > 3) {
            log.add("remove " + machine.self.id() + " from the cluster");
            cluster.remove(machine);
        }
    }

    private void moveNode() throws IOException {
        SimulatedMachine machine = pick(cluster.machines());
        FolderCopy copy = pick(copies);
        if (entryOf(machine, copy).isPresent()) {
            String name = machine.self.id().value();
            offline(copy, "--move=" + name + "=" + address(++numbers));
            count(StoryEvent.REVOKED_TOKEN_ON_MOVED_NODE, hasRevokedToken(copy));
            cluster.move(
                    machine,
                    address(numbers),
                    copy.fileOf(copy.inventory().node(name).orElseThrow()));
        }
    }

    private void disturb() throws IOException {
        SimulatedMachine machine = pick(cluster.machines());
        switch (random.nextInt(3)) {
            case 0 -> {
                log.add("cut " + machine.self.id() + " off");
                machine.isCutOff = true;
            }
            case 1 -> {
                log.add("crash " + machine.self.id());
                machine.crash();
            }
            default -> {
                log.add("crash and restart " + machine.self.id());
                machine.start();
            }
        }
    }

    private void heal() throws IOException {
        log.add("start and connect all nodes");
        for (SimulatedMachine machine : cluster.machines()) {
            machine.isCutOff = false;
            if (machine.running().isEmpty()) {
                machine.start();
            }
        }
        var _ = addWaitingNodes();
        runSeconds(4);
    }

    private void runSeconds(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.runOneSecond(machine -> random.nextInt(4) > 0);
            requireRevokedTokensDead();
        }
    }

    // --- Backups
    // ---------------------------------------------------------------------------------------------------------

    /** A node that accepts no token gives no backup. */
    private void saveBackup() throws IOException {
        SimulatedMachine machine = pick(cluster.machines());
        Optional<RevocationStore> store = machine.running()
                .map(SimulatedMachine.RunningParts::revocations)
                .filter(revocations -> revocations.known().isComplete());
        if (store.isPresent()) {
            Path file = folder.resolve(++numbers + ".backup");
            BackupMetadata metadata = new BackupMetadata(
                    cluster.id, machine.self.id(), BackupMetadata.BackupOrigin.QUORUM, 1, 1, time.millis(), "test");
            BackupFile.write(
                    file,
                    new Backup(
                            metadata,
                            new LeaseStateMachine().snapshot(),
                            store.get().forBackup()));
            log.add("save " + file.getFileName() + " from " + machine.self.id());
            backups.add(new SavedBackup(file, Set.copyOf(revoked)));
        }
    }

    private void restore() throws IOException {
        if (backups.isEmpty()) {
            return;
        }
        SavedBackup backup = pick(backups);
        current = pick(copies);
        revoked = new HashSet<>(backup.revoked());
        count(StoryEvent.RESTORED_WITH_OUTDATED_FOLDER, hasRevokedToken(current));
        FolderCopy unprepared = current.copy();
        offline(current, "--restore=" + backup.file());
        assertThat(hasRevokedToken(current))
                .as("the restored folder has a revoked token")
                .isFalse();
        // As if a colleague keeps the old copy, and only enters the new id.
        offline(unprepared, "--cluster-id=" + current.inventory().clusterId());
        copies.retainAll(List.of(current));
        copies.add(unprepared);
        cluster = new SimulatedCluster(
                folder,
                current.nodeFiles(),
                RevocationStore.filesToRestore(
                        BackupFile.read(backup.file()).backup().tokens()),
                time);
    }

    private void count(StoryEvent event, boolean hasHappened) {
        if (hasHappened) {
            events.add(event);
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
