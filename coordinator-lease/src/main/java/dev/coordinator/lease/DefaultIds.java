package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rule for the ids that client libraries choose: a place, two hyphens and six random hex digits. Such an id changes with
 * each start, because replicas can have the same host name. A cordon must outlast that.
 */
final class DefaultIds {

    private static final Pattern DEFAULT_ID = Pattern.compile("(.+)--[0-9a-f]{6}");

    private DefaultIds() {}

    /**
     * Moves the cordon of an instance that has left or is lost to a new one in the same place. A live one may be
     * another replica, and keeps its cordon.
     */
    static void inheritCordon(ApplyContext context, Instance joined) {
        Optional<String> place = placeOf(joined);
        if (place.isEmpty() || !context.usesRules(RulesVersion.V11)) {
            return;
        }
        for (Instance earlier : joined.pool().instances()) {
            if (earlier.cordon().isPresent()
                    && !earlier.isLive()
                    && placeOf(earlier).equals(place)) {
                moveCordon(context, earlier, joined);
                return;
            }
        }
    }

    private static void moveCordon(ApplyContext context, Instance from, Instance to) {
        Suspension cordon = from.cordon().orElseThrow();
        to.setCordon(context.now(), Optional.of(cordon));
        from.setCordon(context.now(), Optional.empty());
        Optional<InstanceId> id = Optional.of(to.id());
        Trigger trigger = Trigger.requestedBy(cordon.requester(), ChangeCause.REQUESTED);
        to.pool().recordChange(context, ChangeKind.CORDONED, trigger, id, id, 0);
    }

    private static Optional<String> placeOf(Instance instance) {
        Matcher id = DEFAULT_ID.matcher(instance.id().value());
        return id.matches() ? Optional.of(id.group(1)) : Optional.empty();
    }
}
