package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.v1.KilledWork;
import java.util.function.Consumer;

/**
 * Report of what goes wrong in a term without failing it: a kill, or a failed hook. It goes to the log, and into the report of the host, where it stays
 * until the next term of this instance.
 */
public final class TermNotices {

    /** How each line of the log about a kill begins, also one of the guard. */
    public static final String KILL_PREFIX = "Killed: ";

    private final WorkReporter reporter;
    private final Epoch epoch;
    private final Consumer<String> alerts;

    TermNotices(Membership membership, Epoch epoch, Consumer<String> alerts) {
        this.reporter = WorkReporter.of(membership);
        this.epoch = epoch;
        this.alerts = alerts;
    }

    void forgetEarlierTerms() {
        reporter.updateHost(host -> host.clearKilled().clearFailedHook());
    }

    /** @param endsTerm false for the time limit of a run, and for what a program has left behind */
    void killed(String text, boolean endsTerm) {
        alerts.accept(KILL_PREFIX + text + ".");
        if (endsTerm) {
            reporter.updateHost(host -> host.setKilled(
                    KilledWork.newBuilder().setEpoch(epoch.number()).setText(text)));
        }
    }

    void hookFailed(String text) {
        alerts.accept("The " + text + ".");
        reporter.updateHost(host -> host.setFailedHook("the " + text));
    }
}
