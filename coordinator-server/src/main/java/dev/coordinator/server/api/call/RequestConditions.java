package dev.coordinator.server.api.call;

import com.google.protobuf.Message;
import dev.coordinator.lease.Precondition;
import java.util.Optional;
import java.util.OptionalLong;

/** Reader of the fields {@code epoch}, {@code last_action} and {@code successor}, which tie an operator's request to a state of the pool. */
public final class RequestConditions {

    private RequestConditions() {}

    /** Returns the precondition of a request; empty if it sets none, or has no such fields. */
    public static Optional<Precondition> parse(Message request, FieldViolations violations) {
        Optional<Long> epoch = field(request, "epoch", Long.class);
        Optional<String> successor = field(request, "successor", String.class);
        epoch.ifPresent(number -> violations.requireUnsigned("epoch", number));
        successor.filter(id -> !id.isEmpty()).ifPresent(id -> violations.requireInstance("successor", id));
        OptionalLong lastAction =
                field(request, "last_action", Long.class).map(OptionalLong::of).orElse(OptionalLong.empty());
        if (epoch.isEmpty() && (successor.isPresent() || lastAction.isPresent())) {
            violations.add("epoch", "must be set if successor or last_action is set");
        }
        return epoch.map(number -> new Precondition(number, successor, lastAction));
    }

    private static <T> Optional<T> field(Message request, String name, Class<T> type) {
        var field = request.getDescriptorForType().findFieldByName(name);
        return field != null && request.hasField(field)
                ? Optional.of(type.cast(request.getField(field)))
                : Optional.empty();
    }
}
