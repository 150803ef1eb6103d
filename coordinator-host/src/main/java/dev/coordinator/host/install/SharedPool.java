package dev.coordinator.host.install;

import dev.coordinator.command.UsageException;
import dev.coordinator.host.install.HostUnit.UnitKind;

/** Search for other work in the pool of an installation. Only one of the two would run. */
final class SharedPool {

    private SharedPool() {}

    /** @param owner who has the pool, as a sentence without its full stop */
    static UsageException refusal(UnitKind wanted, String pool, String owner) {
        String option = wanted == UnitKind.CRONTAB ? ", as with --pool-prefix " + alternativeTo(pool) : " with --pool";
        return new UsageException("The pool " + pool + " has other work, and only one of the two would run. " + owner
                + ". Choose another pool" + option + ", or first uninstall that work on all hosts.");
    }

    /** A pool for a crontab whose name is taken. No group or program has it by default. */
    static String alternativeTo(String pool) {
        return pool.replaceFirst("/|$", "/cron$0");
    }
}
