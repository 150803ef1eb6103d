package dev.coordinator.server.api.text;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Description of what has happened to a pool since an operator saw it. Empty if the history has lost that. */
public final class RefusalText {

    private RefusalText() {}

    public static Optional<String> ofNewPrimary(List<Change> history) {
        return ofLatest(history, change -> change.kind() == ChangeKind.GRANTED || change.kind() == ChangeKind.VACATED);
    }

    public static Optional<String> ofAction(List<Change> history) {
        return ofLatest(history, Change::isAction);
    }

    private static Optional<String> ofLatest(List<Change> history, Predicate<Change> isReason) {
        return history.reversed().stream()
                .filter(isReason)
                .findFirst()
                .map(change -> "the pool has changed in the meantime: " + ChangeText.of(change));
    }
}
