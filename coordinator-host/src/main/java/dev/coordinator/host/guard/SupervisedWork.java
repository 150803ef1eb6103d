package dev.coordinator.host.guard;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Registration;
import java.util.Optional;
import java.util.function.Consumer;

/** A program or a group, as its supervisor sees it: what happens beside its guard in each term as primary. No method blocks. */
public interface SupervisedWork {

    /** Reports through this membership, until the registration is closed. Call it first. */
    Registration reportTo(Membership membership);

    /** Returns false if the term can't begin yet. Then call it again. */
    boolean beginTerm();

    /**
     * Notes that a guard is starting. Close the registration when the stop begins.
     *
     * @param onFailure receives the reason, on another thread. A call may still arrive just after the close
     */
    Registration run(Epoch epoch, Consumer<String> onFailure);

    /** Notes that the program has exited, and is started again in the same term. */
    default void noteRestart(int status) {}

    /** Notes that the guard may have reported something. Any thread may call it. */
    default void wake() {}

    /** Whether it has started, and isn't being stopped. Only then do the jobs of its crontab start. */
    default boolean isRunning() {
        return true;
    }

    /** Names a job of the work that is running now, such as the service of a timer. A planned stop waits for its end. */
    default Optional<String> runningJob() {
        return Optional.empty();
    }

    /** Notes the end of the term. It has a failure if it has ended because the work has failed on this host. */
    void endTerm(Optional<String> failure);
}
