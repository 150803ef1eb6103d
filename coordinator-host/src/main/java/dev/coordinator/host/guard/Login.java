package dev.coordinator.host.guard;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * User, variables and directory with which a job of a crontab starts. The guard applies them in this order.
 *
 * @param otherUser empty for the user of coordctl
 * @param variables set after the user has changed, so that one such as LD_PRELOAD affects nothing that runs as root
 * @param requiresDirectory otherwise the job starts in {@code /} if the directory is missing
 */
public record Login(
        Optional<UserIds> otherUser, Map<String, String> variables, String directory, boolean requiresDirectory) {

    /** Lookup of a user's ids. It is repeated for each run, because the groups may change. */
    @FunctionalInterface
    public interface UserIds {

        /** Returns the id of the user, that of the primary group, and then those of all groups. */
        List<String> lookUp() throws IOException;
    }

    public Login {
        variables = Map.copyOf(variables);
    }
}
