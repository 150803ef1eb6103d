package dev.coordinator.server.fuzz;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Entry point for Jazzer, which requires these method names. */
public final class FuzzEntry {

    private static @Nullable FuzzTarget target;

    private FuzzEntry() {}

    /** Called before the first input; {@code arguments} is the name of the target. */
    public static void fuzzerInitialize(String[] arguments) {
        target = FuzzTargets.named(arguments[0]);
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        Objects.requireNonNull(target).accepts(input);
    }
}
