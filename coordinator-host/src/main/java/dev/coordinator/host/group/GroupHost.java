package dev.coordinator.host.group;

import dev.coordinator.host.group.GroupFacts.PoolFacts;
import dev.coordinator.host.service.ServiceState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Host of a group: its facts, and the commands of the effects. Safe for use by any thread. Each command may hang for ever. */
interface GroupHost {

    /** It is no command, and never hangs. */
    GroupFacts facts(PoolFacts pool, Instant wallClock);

    /**
     * Begins to watch what the facts and the reasons for an inspection depend on, apart from the pool and the health check. It never
     * hangs.
     *
     * @param onChange runs after the next change, and may run without one. It is the same in each call
     * @return false if a change may go unreported
     */
    boolean watch(Runnable onChange);

    /**
     * Checks whether the group could start.
     *
     * @param isRoutine whether the last check has passed, and its result may be used again if nothing has changed
     */
    Optional<StartObstacle> inspect(boolean isRoutine);

    /** Whether {@code install} has asked for an inspection since the last call. It never hangs. */
    boolean takeInspectionRequest();

    /** Whether a container has started since the last call that may belong to a project, outside its gate. It never hangs. */
    boolean takeNewContainer();

    /** Returns the values of {@code --accept} that the installation lacks; empty if that can't be told now. */
    Optional<List<String>> undeclaredRisks();

    /** The service of a timer that runs now. It never hangs. */
    Optional<String> runningJob();

    /** Inspects the group again, just before its start. Returns the error. */
    Optional<String> prepareStart();

    /** Starts the member with this index, as it was prepared. Returns the error. */
    Optional<String> startMember(int member);

    /** Returns empty if the daemon has not responded. */
    Optional<ServiceState> stateOf(int member);

    /** Returns why the end is not proven. */
    Optional<String> stopStrayWork(boolean isPlanned);
}
