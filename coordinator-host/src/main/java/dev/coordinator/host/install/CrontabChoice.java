package dev.coordinator.host.install;

import dev.coordinator.command.UsageException;
import dev.coordinator.host.service.ManagedService;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Choice between the two meanings of {@code install --crontab} without other members: a member of an installed group, or a crontab
 * on its own. No default is safe. Jobs that need the group would run where it is stopped, and others would stop with it.
 *
 * @param terminal returns the answer to a question; empty if the user can't be asked
 */
record CrontabChoice(Function<String, Optional<String>> terminal, InstalledGroups installed) {

    private static final String NO_GROUP = "none";

    /** The group that {@code --pool} names. */
    ManagedService groupIn(String pool) {
        return installed
                .inPool(pool)
                .orElseThrow(() -> new UsageException("--pool: this host has no group in the pool " + pool
                        + ". Install that first. For a crontab on its own, give --pool-prefix."));
    }

    /**
     * For a command line that says neither. Returns the group; empty for a crontab on its own.
     *
     * @param ownPool the pool that it would then have
     */
    Optional<ManagedService> groupFor(HostUnit crontab, String ownPool) throws IOException {
        Optional<ManagedService> asBefore = installed.withCrontab(crontab);
        if (asBefore.isPresent() || installed.all().isEmpty()) {
            return asBefore;
        }
        List<String> pools = installed.all().stream().map(ManagedService::pool).toList();
        String question = "Do the jobs of " + crontab.name() + " need a group of this host?";
        String answer = terminal.apply(question + " They then run only where that runs.\nType "
                        + String.join(", ", pools) + " or " + NO_GROUP + ": ")
                .orElse("");
        if (pools.contains(answer) || answer.equals(NO_GROUP)) {
            return installed.inPool(answer);
        }
        String freePool = pools.contains(ownPool) ? SharedPool.alternativeTo(ownPool) : ownPool;
        String asMember = installed.all().stream()
                .map(group -> " If they must run where " + group.subject() + " runs, add --pool " + group.pool() + ".")
                .collect(Collectors.joining());
        throw new UsageException(
                question + asMember + " If they can run on any host, add --pool-prefix " + freePool + ".");
    }
}
