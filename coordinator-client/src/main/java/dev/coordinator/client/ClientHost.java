package dev.coordinator.client;

import dev.coordinator.client.internal.StateStore;
import dev.coordinator.time.Time;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a client needs from its host so that a crashed primary is replaced at once.
 *
 * @param process identifies this process for an agent
 * @param isUnixSocket whether an endpoint can be that of an agent
 */
record ClientHost(Supplier<Optional<LinuxProcess>> process, Predicate<Endpoint> isUnixSocket, StateStore stateStore) {

    private static final BackgroundLog LOG = new BackgroundLog(ClientHost.class);

    static ClientHost real(Time time) {
        return new ClientHost(
                LinuxProcess::current,
                UnixEndpoint.class::isInstance,
                (directory, pool, instanceId) -> StateFiles.store(
                                warning -> LOG.log(Level.WARNING, "{0}", warning), time)
                        .lock(directory, pool, instanceId));
    }

    /** Returns the host of a client without a network, whose replacement of the cluster also plays the agent. */
    static ClientHost simulated(StateStore stateStore) {
        return new ClientHost(() -> Optional.of(new LinuxProcess(1, 1, 1)), endpoint -> true, stateStore);
    }
}
