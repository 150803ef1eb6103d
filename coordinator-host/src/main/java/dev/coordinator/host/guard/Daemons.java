package dev.coordinator.host.guard;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The user's declaration of what happens to the processes that a program leaves behind. */
public enum Daemons {
    /** All of them are stopped before the lease ends. */
    STOP,
    /** All of them are let go, as under cron. */
    KEEP,
    /** A daemon that has detached on purpose stays, and is reported. Everything else is stopped. */
    UNDECLARED;

    /** Returns the declaration for {@code stop} or {@code keep}, in any case. */
    public static Optional<Daemons> parse(String text) {
        return Stream.of(STOP, KEEP)
                .filter(declaration -> declaration.word().equalsIgnoreCase(text))
                .findFirst();
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
