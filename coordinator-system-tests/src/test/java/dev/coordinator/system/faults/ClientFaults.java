package dev.coordinator.system.faults;

import dev.coordinator.system.faults.Network.Link;
import dev.coordinator.system.faults.check.Event.ClientFault;
import java.util.Set;

/** Faults of the client that is primary of the contested pool. Each lasts until another client has taken over. */
final class ClientFaults {

    private ClientFaults() {}

    interface Action {
        AutoCloseable begin(RecordingClient victim) throws Exception;
    }

    static AutoCloseable freeze(Stage stage) throws Exception {
        return untilReplaced(stage, victim -> NodeFaults.freeze(victim.handle()));
    }

    static AutoCloseable kill(Stage stage) throws Exception {
        return untilReplaced(stage, victim -> {
            victim.kill();
            return victim::startAgain;
        });
    }

    static AutoCloseable isolate(Stage stage) throws Exception {
        return untilReplaced(
                stage,
                victim -> NetworkFaults.impair(stage, Link.between(Set.of(victim.host), stage.all), Impairment.CUT));
    }

    private static AutoCloseable untilReplaced(Stage stage, Action action) throws Exception {
        return untilReplaced(stage, stage.primaryOf(Probes.CONTESTED), action);
    }

    static AutoCloseable untilReplaced(Stage stage, RecordingClient victim, Action action) throws Exception {
        FaultDriver.log("hits " + victim.instance);
        long from = System.nanoTime();
        AutoCloseable fault = action.begin(victim);
        return () -> {
            awaitSuccessor(stage, victim);
            fault.close();
            stage.history.add(new ClientFault(from, System.nanoTime(), victim.instance));
        };
    }

    static void awaitSuccessor(Stage stage, RecordingClient victim) {
        Threads.waitFor(
                "a successor of " + victim.instance,
                () -> !stage.primaryOf(Probes.CONTESTED).equals(victim));
    }
}
