package dev.coordinator.host.run;

import dev.coordinator.host.linux.Signals;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The signals that a {@link Supervisor} has received, under its monitor. Some end it, and the others are for the program. */
final class ReceivedSignals {

    private final Set<String> endingNames = new HashSet<>(Signals.ENDING);
    private final Deque<String> forProgram = new ArrayDeque<>();
    private Optional<String> ending = Optional.empty();
    private Optional<String> postponed = Optional.empty();
    private boolean killsNow;

    ReceivedSignals(Optional<String> stopSignal, boolean stopsOnHangup) {
        stopSignal.ifPresent(endingNames::add);
        if (stopsOnHangup) {
            endingNames.add("HUP");
        }
    }

    void add(String name) {
        if (!endingNames.contains(name)) {
            forProgram.add(name);
        } else if (isEnding()) {
            killsNow = true;
        } else {
            ending = Optional.of(name);
        }
    }

    /** Keeps the first signal that ends the incarnation for {@link #end}. Returns false for any other signal. */
    boolean postpone(String name) {
        boolean isFirst = endingNames.contains(name) && !isEnding() && !hasPostponed();
        if (isFirst) {
            postponed = Optional.of(name);
        }
        return isFirst;
    }

    boolean hasPostponed() {
        return postponed.isPresent();
    }

    /** Ends the incarnation as the postponed signal does, or else TERM, unless it is ending already. */
    void end() {
        ending = ending.or(() -> Optional.of(postponed.orElse("TERM")));
    }

    boolean isEnding() {
        return ending.isPresent();
    }

    /** Whether a second signal has asked to kill the program at once. */
    boolean killsNow() {
        return killsNow;
    }

    /** The signal that is ending coordctl, if it is one that programs know. */
    Optional<String> usualEnding() {
        return ending.filter(Signals.ENDING::contains);
    }

    /** Exit status as if the signal had ended this process. */
    int exitStatus() {
        return Signals.status(ending.orElse("TERM"));
    }

    Optional<String> nextForProgram() {
        return Optional.ofNullable(forProgram.poll());
    }

    void dropThoseForProgram() {
        forProgram.clear();
    }
}
