package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.common.work.GroupLabels;
import dev.coordinator.host.guard.OwnLabels;
import java.util.function.Consumer;

/**
 * Report of what goes wrong in a term without failing it: a kill, or a failed hook. It goes to the log, and into labels that stay
 * until the next term of this instance.
 */
public final class TermNotices {

    /** How each line of the log about a kill begins, also one of the guard. */
    public static final String KILL_PREFIX = "Killed: ";

    private final OwnLabels labels;
    private final Epoch epoch;
    private final Consumer<String> alerts;

    TermNotices(Membership membership, Epoch epoch, Consumer<String> alerts) {
        this.labels = new OwnLabels(membership, alerts);
        this.epoch = epoch;
        this.alerts = alerts;
    }

    void forgetEarlierTerms() {
        labels.remove(GroupLabels.KILLED);
        labels.remove(GroupLabels.HOOK_FAILED);
    }

    /** @param endsTerm false for the time limit of a run, and for what a program has left behind */
    void killed(String text, boolean endsTerm) {
        alerts.accept(KILL_PREFIX + text + ".");
        if (endsTerm) {
            labels.setText(GroupLabels.KILLED, epoch.number() + " " + text);
        }
    }

    void hookFailed(String text) {
        alerts.accept("The " + text + ".");
        labels.setText(GroupLabels.HOOK_FAILED, "the " + text);
    }
}
