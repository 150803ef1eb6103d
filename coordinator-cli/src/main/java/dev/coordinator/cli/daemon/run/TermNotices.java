package dev.coordinator.cli.daemon.run;

import com.google.common.base.Ascii;
import dev.coordinator.cli.daemon.guard.OwnLabels;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.v1.internal.GroupLabels;
import java.util.function.Consumer;

/**
 * Report of what goes wrong in a term without failing it: a kill, or a failed hook. It goes to the log, and into labels that stay
 * until the next term of this instance.
 */
public final class TermNotices {

    /** How each line of the log about a kill begins, also one of the guard. */
    public static final String KILL_PREFIX = "Killed: ";

    private static final int MAX_LABEL_LENGTH = 256;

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
            setLabel(GroupLabels.KILLED, epoch.number() + " " + text);
        }
    }

    void hookFailed(String text) {
        alerts.accept("The " + text + ".");
        setLabel(GroupLabels.HOOK_FAILED, "the " + text);
    }

    private void setLabel(String key, String text) {
        labels.set(key, Ascii.truncate(SanitizedText.of(text), MAX_LABEL_LENGTH, "..."));
    }
}
