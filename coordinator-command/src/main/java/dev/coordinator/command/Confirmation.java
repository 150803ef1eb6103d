package dev.coordinator.command;

import java.util.List;
import java.util.function.Supplier;

/** Question whose warning describes the cluster, which may change while the question waits. */
public final class Confirmation {

    private Confirmation() {}

    /** As {@link CommandContext#confirm}. After the question, {@code again} must return the same warning. */
    public static boolean ofUnchanged(
            CommandContext context, List<String> warning, String word, Supplier<List<String>> again) {
        if (!context.confirm(warning, word)) {
            return false;
        }
        boolean isSame = again.get().equals(warning);
        if (!isSame) {
            context.printError("Nothing was changed, because the above is no longer true. Run the command again.");
        }
        return isSame;
    }
}
