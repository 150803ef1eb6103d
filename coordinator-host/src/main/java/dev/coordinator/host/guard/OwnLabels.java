package dev.coordinator.host.guard;

import com.google.common.base.Ascii;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.work.GroupLabels;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The labels by which {@link SupervisedWork} reports its state. The user's labels come first. For one thread at a time. */
public final class OwnLabels {

    public static final int MAX_LENGTH = 256;

    /** A change reads all labels, and writes them back. Several threads of one instance change some. */
    private static final Object CHANGES = new Object();

    private final Membership membership;
    private final Consumer<String> alerts;
    private final Set<String> dropped = new HashSet<>();

    public OwnLabels(Membership membership, Consumer<String> alerts) {
        this.membership = membership;
        this.alerts = alerts;
    }

    public void set(String key, String value) {
        try {
            synchronized (CHANGES) {
                if (!value.equals(membership.member().labels().getOrDefault(key, ""))) {
                    membership.update(membership.member().label(key, value));
                }
            }
        } catch (IllegalArgumentException noRoom) {
            if (dropped.add(key)) {
                alerts.accept("Warning: the label " + key + " isn't reported, so commands know less about this host: "
                        + noRoom.getMessage() + ".");
            }
        }
    }

    /** Sets a text for people, which is shortened to fit. */
    public void setText(String key, String text) {
        set(key, Ascii.truncate(SanitizedText.of(text), MAX_LENGTH, "..."));
    }

    /** Reports how long a start may take in all. Without a time, the label is removed, and leaves room for others. */
    public void setStillStarting(Optional<Duration> allowed) {
        allowed.ifPresentOrElse(
                time -> set(GroupLabels.STILL_STARTING, Long.toString(time.toSeconds())),
                () -> remove(GroupLabels.STILL_STARTING));
    }

    public void remove(String key) {
        synchronized (CHANGES) {
            Member member = membership.member();
            if (member.labels().containsKey(key)) {
                Map<String, String> others = new TreeMap<>(member.labels());
                others.remove(key);
                membership.update(member.labels(others));
            }
        }
    }
}
