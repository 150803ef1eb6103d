package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.faults.RecordingClient.Language;
import dev.coordinator.system.faults.check.Event.ClientFault;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.v1.ChangeCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Faults of a primary that ends with its process and has a state directory, and of its agent.
 *
 * <p>The victim is primary of two pools. The short lease of the contested pool shows whether a successor comes too
 * early. The lease of its steady pool outlasts the fault, so it shows whether a death was noticed.
 *
 * <p>Primaries and agents are killed and frozen, connections are closed, process ids are reused, and forks outlive
 * their parent. In plans from a seed, half of the steps also have faults of the cluster.
 */
final class AgentFaults {

    /** Of the writer's PID namespace. The next process gets the first free id above it. */
    static final Path LAST_PROCESS_ID = Path.of("/proc/sys/kernel/ns_last_pid");

    private static final int ATTEMPTS_OF_REUSE = 10;

    private AgentFaults() {}

    static AutoCloseable crash(Stage stage) throws Exception {
        RecordingClient victim = promote(stage, stage.nextVictim());
        long epoch = victim.steadyEpoch();
        victim.kill();
        return () -> {
            awaitEnd(stage, victim, epoch, ChangeCause.CHANGE_CAUSE_PROCESS_DIED);
            ClientFaults.awaitSuccessor(stage, victim);
            victim.startAgain();
        };
    }

    static AutoCloseable restart(Stage stage) throws Exception {
        RecordingClient victim = promote(stage, stage.nextVictim());
        long epoch = victim.steadyEpoch();
        victim.kill();
        victim.startAgain();
        return () -> awaitEnd(
                stage, victim, epoch, ChangeCause.CHANGE_CAUSE_PROCESS_DIED, ChangeCause.CHANGE_CAUSE_SUPERSEDED);
    }

    static AutoCloseable killAgent(Stage stage) throws Exception {
        return ClientFaults.untilReplaced(stage, promote(stage, stage.nextVictim()), victim -> {
            victim.agent().kill();
            return victim.agent()::startAgain;
        });
    }

    static AutoCloseable freezeAgent(Stage stage) throws Exception {
        return ClientFaults.untilReplaced(
                stage,
                promote(stage, stage.nextVictim()),
                victim -> NodeFaults.freeze(victim.agent().handle()));
    }

    static AutoCloseable killAgentAndPrimary(Stage stage) throws Exception {
        RecordingClient victim = promote(stage, stage.nextVictim());
        long epoch = victim.steadyEpoch();
        victim.agent().kill();
        victim.kill();
        victim.agent().startAgain();
        victim.startAgain();
        return () -> awaitEnd(stage, victim, epoch, ChangeCause.CHANGE_CAUSE_SUPERSEDED);
    }

    static AutoCloseable closeSockets(Stage stage) {
        RecordingClient victim = promote(stage, stage.nextVictim());
        Threads.waitFor("a closed socket", () -> ProcessSockets.closeUnixConnections(victim.handle()) > 0);
        return Fault.NOTHING;
    }

    /** Any new thread of the run can take the id first. Then the fault is repeated. */
    static AutoCloseable reuseProcessId(Stage stage) throws Exception {
        Shell.requireOwnNamespaces();
        RecordingClient victim = stage.nextVictim();
        for (int attempt = 0; attempt < ATTEMPTS_OF_REUSE; attempt++) {
            if (restartWithSameId(stage, promote(stage, victim))) {
                return Fault.NOTHING;
            }
            stage.awaitAgents();
        }
        throw new AssertionError(victim.instance + " never received its process id again");
    }

    /** When the agent continues, it finds the exit and the last requests of one process, and another one with its id. */
    private static boolean restartWithSameId(Stage stage, RecordingClient victim) throws Exception {
        long id = victim.handle().pid();
        long from = System.nanoTime();
        AutoCloseable frozen = NodeFaults.freeze(victim.agent().handle());
        Threads.pause(Duration.ofSeconds(1)); // for requests that the agent doesn't read
        victim.kill();
        Threads.pause(Duration.ofSeconds(1)); // Java, too, knows its children by their ids, and must forget this one.
        Files.writeString(LAST_PROCESS_ID, Long.toString(id - 1));
        victim.startAgain();
        Threads.pause(Duration.ofSeconds(1)); // for requests of the new process
        frozen.close();
        stage.history.add(new ClientFault(from, System.nanoTime(), victim.instance));
        FaultDriver.log(
                "process " + id + " was followed by process " + victim.handle().pid());
        return victim.handle().pid() == id;
    }

    static AutoCloseable forkAndEndChild(Stage stage) throws Exception {
        ProcessHandle child = fork(promote(stage, stage.clientIn(Language.PYTHON)));
        return () -> endInOrder(child);
    }

    static AutoCloseable forkAndKillParent(Stage stage) throws Exception {
        RecordingClient victim = promote(stage, stage.clientIn(Language.PYTHON));
        long epoch = victim.steadyEpoch();
        ProcessHandle child = fork(victim);
        victim.kill();
        long restart = System.nanoTime();
        victim.startAgain();
        return () -> {
            awaitEnd(stage, victim, epoch, ChangeCause.CHANGE_CAUSE_PROCESS_DIED);
            Threads.waitFor("a check-in although a fork has the lock", () -> victim.hasCheckedIn(restart));
            endInOrder(child);
        };
    }

    private static ProcessHandle fork(RecordingClient parent) throws IOException, InterruptedException {
        ClusterFixture.signal("USR1", parent.handle().pid());
        return Threads.awaiting("a fork that has closed its output")
                .until(
                        () -> parent.handle()
                                .children()
                                .filter(child -> !hasDescriptor(child, 1))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** An orphan may never be reaped, so its descriptors show whether it lives. */
    private static void endInOrder(ProcessHandle fork) {
        assertThat(hasDescriptor(fork, 2)).as("whether the fork still lives").isTrue();
        fork.destroy();
        Threads.waitFor("the exit of the fork", () -> !hasDescriptor(fork, 2));
    }

    private static boolean hasDescriptor(ProcessHandle process, int descriptor) {
        return Files.isSymbolicLink(Path.of("/proc/" + process.pid() + "/fd/" + descriptor));
    }

    /** Makes a client primary of the contested pool. */
    private static RecordingClient promote(Stage stage, RecordingClient client) {
        Threads.waitFor("a switchover to " + client.instance, () -> {
            if (client.holds(Probes.CONTESTED)) {
                return true;
            }
            stage.probes.switchOver(Probes.CONTESTED, client.instance);
            return false;
        });
        FaultDriver.log("promoted " + client.instance);
        return client;
    }

    /** Waits until a lease of the steady pool has ended, which must have one of these causes. */
    static void awaitEnd(Stage stage, RecordingClient victim, long epoch, ChangeCause... expected) {
        Optional<ChangeCause> cause = Threads.awaiting("the end of epoch " + epoch)
                .until(() -> stage.probes.causeOfEnd(victim.steadyPool(), epoch), Optional::isPresent);
        assertThat(cause.orElseThrow())
                .as("why epoch %d of %s has ended", epoch, victim.instance)
                .isIn((Object[]) expected);
    }
}
