package dev.coordinator.server.api.query;

import dev.coordinator.lease.PoolView.InstanceView;
import java.util.Optional;

/**
 * Filter for instances by one label: {@code host=h1}, or {@code host} for any value.
 *
 * @param value empty: any
 */
public record LabelFilter(String key, Optional<String> value) {

    public static final int MAX_CHARACTERS = 512;

    public static LabelFilter parse(String text) {
        int equals = text.indexOf('=');
        return equals < 0
                ? new LabelFilter(text, Optional.empty())
                : new LabelFilter(text.substring(0, equals), Optional.of(text.substring(equals + 1)));
    }

    public boolean matches(InstanceView instance) {
        String actual = instance.attributes().labels().get(key);
        return actual != null && value.map(actual::equals).orElse(true);
    }

    /** Whether a drain of this label has cordoned the instance. */
    public boolean hasDrained(InstanceView instance) {
        return instance.cordon()
                .map(cordon -> cordon.requester().comment())
                .filter(comment -> isCordonOfDrain(key + "=" + value.orElse(""), comment))
                .isPresent();
    }

    /** Comment by which the cordons of the drain of {@code KEY=VALUE} are recognized. */
    public static String drainComment(String label) {
        return "drain " + label;
    }

    /** Whether a cordon with this comment belongs to the drain of {@code KEY=VALUE}. A reason may follow a colon. */
    public static boolean isCordonOfDrain(String label, String comment) {
        return (comment + ": ").startsWith(drainComment(label) + ": ");
    }
}
