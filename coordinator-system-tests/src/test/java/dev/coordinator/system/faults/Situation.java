package dev.coordinator.system.faults;

import dev.coordinator.system.faults.Network.Link;
import dev.coordinator.v1.NodeStanding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A {@link StandingState} that a cluster has entered. A state that would pass in a moment is kept by a cut link or a
 * blocked thread, until the victims have failed. {@link LivenessDriver} calls the methods in their order here.
 */
interface Situation {

    String SEND_NEXT_VOTERS = "com.alipay.sofa.jraft.core.NodeImpl$ConfigurationCtx#nextStage";
    String TAKE_OVER = "com.alipay.sofa.jraft.core.NodeImpl#handleTimeoutNowRequest";

    /** From now on, the leader's entries reach only the node that is to have the longest log. */
    default void logsBeginToDiffer() throws Exception {}

    /** Whether this node would store the leader's next entries. */
    default boolean storesEntries(int node) {
        return true;
    }

    default void beforeFailure() throws Exception {}

    /** Leaves the nodes that haven't failed healthy and connected. */
    default void afterFailure() throws Exception {}

    /** Whether this healthy node is a member in the end, and so must serve. */
    default boolean mustServe(int node) {
        return true;
    }

    static Situation enter(StandingState state, LivenessStage stage, LivenessRoles roles) throws Exception {
        return switch (state) {
            case HEALTHY, ONE_UPGRADED, ONE_NOT_UPGRADED -> new Situation() {};
            case DRAINED -> drained(stage, roles.subject());
            case LAGGING -> lagging(stage, roles);
            case RECEIVING_SNAPSHOT -> receivingSnapshot(stage, roles);
            case JOINING -> joining(stage, roles);
            case JOINED -> joined(stage, roles);
            case LEAVING -> leaving(stage, roles);
            case TRANSFER -> transfer(stage, roles);
            case SLOW_DISKS -> slowDisks(stage, roles);
            case RESTARTED -> restarted(stage, roles.subject());
        };
    }

    private static Situation drained(LivenessStage stage, int subject) {
        stage.operate("cluster", "drain", "n" + subject);
        Threads.waitFor("the drain", () -> stage.status(subject).getDraining());
        return new Situation() {};
    }

    private static Situation lagging(LivenessStage stage, LivenessRoles roles) throws Exception {
        Network.Impaired cut = isolate(stage, roles.subject());
        stage.appendManyEntries(roles.leader());
        return endedAfterFailure(cut::close);
    }

    /** JRaft keeps the entries since the last snapshot but one. So the subject must miss two snapshots. */
    private static Situation receivingSnapshot(LivenessStage stage, LivenessRoles roles) throws Exception {
        Network.Impaired cut = isolate(stage, roles.subject());
        stage.appendManyEntries(roles.leader());
        long missed = stage.status(roles.subject()).getLastLogIndex();
        long first = awaitSnapshotAfter(missed + 1, stage, roles.leader());
        awaitSnapshotAfter(first, stage, roles.leader());
        ThreadHolder reads = block(stage, roles.leader(), 0, SickNode.SNAPSHOT_READ);
        cut.close();
        stage.awaitUndisturbed("a request for the snapshot", roles.leader(), () -> reads.calls() > 0);
        return endedAfterFailure(() -> releaseIfHealthy(reads, roles.leader(), roles));
    }

    private static long awaitSnapshotAfter(long index, LivenessStage stage, int node) {
        Path folder = stage.nodes.node(node).data().resolve("snapshot");
        return Threads.awaiting("a snapshot after entry " + index)
                .until(() -> lastSnapshot(folder), found -> found > index);
    }

    private static long lastSnapshot(Path folder) throws IOException {
        try (Stream<Path> snapshots = Files.list(folder)) {
            return snapshots
                    .map(each -> each.getFileName().toString())
                    .filter(name -> name.matches("snapshot_\\d+"))
                    .mapToLong(name -> Long.parseLong(name.substring("snapshot_".length())))
                    .max()
                    .orElse(0);
        }
    }

    private static Situation joining(LivenessStage stage, LivenessRoles roles) throws Exception {
        stage.remove(roles.subject(), roles.leader());
        stage.startEmpty(roles.subject());
        stage.appendManyEntries(roles.leader());
        ThreadHolder writes = block(stage, roles.subject(), 0, SickNode.LOG_WRITE);
        stage.add(roles.subject(), "--no-wait");
        Threads.waitFor("entries for the new node", () -> writes.calls() > 0);
        stage.require(
                stage.standing(roles.subject(), roles.leader()) == NodeStanding.NODE_STANDING_JOINING,
                "the subject is not joining");
        return endedAfterFailure(() -> releaseIfHealthy(writes, roles.subject(), roles));
    }

    private static Situation joined(LivenessStage stage, LivenessRoles roles) throws Exception {
        stage.remove(roles.subject(), roles.leader());
        stage.startEmpty(roles.subject());
        Network.Impaired cut = isolate(stage, roles.bystander());
        stage.add(roles.subject());
        return endedAfterFailure(cut::close);
    }

    /**
     * JRaft removes a voter with two entries: the first has the old and the new voters, and the second only the new ones.
     * The leader is stopped between them, until the victims have failed, or until the second can reach only some nodes.
     */
    private static Situation leaving(LivenessStage stage, LivenessRoles roles) throws Exception {
        int subject = roles.subject();
        ThreadHolder secondEntry = block(stage, roles.leader(), 1, SEND_NEXT_VOTERS);
        stage.beginToRemove(subject, roles.leader());
        stage.awaitUndisturbed("the second entry of the removal", roles.leader(), () -> secondEntry.calls() > 0);
        return new Situation() {
            @Override
            public void logsBeginToDiffer() {
                secondEntry.close();
            }

            @Override
            public void afterFailure() {
                releaseIfHealthy(secondEntry, roles.leader(), roles);
                stage.require(
                        roles.healthy().stream()
                                .allMatch(node -> stage.nodes.node(node).isAlive()),
                        "the leader was blocked for so long that it has stopped itself");
            }

            // A leader may keep the entry that removes a node from that node.
            @Override
            public boolean storesEntries(int node) {
                return node != subject;
            }

            @Override
            public boolean mustServe(int node) {
                return node != subject;
            }
        };
    }

    private static Situation transfer(LivenessStage stage, LivenessRoles roles) throws Exception {
        ThreadHolder takeOver = block(stage, roles.subject(), 0, TAKE_OVER);
        Runnable begin = () -> {
            stage.beginTransfer(roles.leader(), roles.subject());
            stage.awaitUndisturbed("the request to take over", roles.leader(), () -> takeOver.calls() > 0);
        };
        // A subject with a shorter log must be asked while it still has all entries. It then follows a request that the
        // leader has given up.
        boolean isAskedFirst = roles.withShorterLog().contains(roles.subject());
        if (isAskedFirst) {
            begin.run();
        }
        return new Situation() {
            @Override
            public void beforeFailure() {
                if (!isAskedFirst) {
                    begin.run();
                }
            }

            @Override
            public void afterFailure() {
                releaseIfHealthy(takeOver, roles.subject(), roles);
            }
        };
    }

    /** The leader last: while its peers are healthy, it would hand over. */
    private static Situation slowDisks(LivenessStage stage, LivenessRoles roles) throws Exception {
        for (int node : stage.all) {
            if (node != roles.leader()) {
                stage.untilRepair(stage.patients.get(node).delaySyncs(Duration.ofSeconds(1)));
            }
        }
        ThreadHolder ofLeader =
                stage.untilRepair(stage.patients.get(roles.leader()).delaySyncs(Duration.ofSeconds(1)));
        Threads.waitFor("slow writes", () -> ofLeader.calls() > 1);
        return new Situation() {};
    }

    private static Situation restarted(LivenessStage stage, int subject) {
        return new Situation() {
            @Override
            public void beforeFailure() throws InterruptedException {
                stage.nodes.kill(subject);
            }

            @Override
            public void afterFailure() throws IOException {
                stage.nodes.startAgain(subject);
                stage.status(subject);
            }
        };
    }

    private static Network.Impaired isolate(LivenessStage stage, int node) throws IOException, InterruptedException {
        return stage.impair(Link.between(List.of(node), stage.all), Impairment.CUT);
    }

    private static ThreadHolder block(LivenessStage stage, int node, int freeCalls, String method) throws IOException {
        return stage.untilRepair(stage.patients.get(node).blockAfter(freeCalls, method));
    }

    /** The threads of a victim stay blocked until the repair: a frozen node couldn't release them. */
    private static void releaseIfHealthy(ThreadHolder holder, int node, LivenessRoles roles) {
        if (roles.healthy().contains(node)) {
            holder.close();
        }
    }

    private static Situation endedAfterFailure(AutoCloseable obstacle) {
        return new Situation() {
            @Override
            public void afterFailure() throws Exception {
                obstacle.close();
            }
        };
    }
}
