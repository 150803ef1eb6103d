package dev.coordinator.host.install;

import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.install.HostUnit.UnitKind;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.Instance;
import java.util.List;
import java.util.Optional;

/** Search for other work in the pool of an installation. Only one of the two would run. */
final class SharedPool {

    private SharedPool() {}

    /** Refuses a pool in which an instance of any host has another kind of work. */
    static void requireOneKind(UnitKind wanted, String pool, List<Instance> instances) {
        for (Instance other : instances) {
            Optional<String> work = otherWork(wanted, other);
            if (work.isPresent()) {
                throw refusal(wanted, pool, SanitizedText.of(other.getInstanceId()) + " has " + work.get() + " in it");
            }
        }
    }

    private static Optional<String> otherWork(UnitKind wanted, Instance other) {
        HostReport host = other.getWork().getHost();
        boolean runs = other.getLive() && !other.getLeft();
        if (!runs && !host.getInstalled()) {
            return Optional.empty();
        }
        return switch (host.getKind()) {
            case WORK_KIND_GROUP -> wanted == UnitKind.SERVICE ? Optional.empty() : Optional.of("a group");
            case WORK_KIND_PROGRAM -> wanted == UnitKind.PROGRAM ? Optional.empty() : Optional.of("a program");
            case WORK_KIND_CRONTAB -> wanted == UnitKind.CRONTAB ? Optional.empty() : Optional.of("a crontab");
            case WORK_KIND_UNSPECIFIED, UNRECOGNIZED -> {
                // A node of 2.0.0 knows no kinds, but each unit and each crontab has this label.
                boolean isApplication = runs && other.getElectable() && !other.containsLabels("host");
                // A program may be the same application, on its way to or from a library.
                yield isApplication && wanted != UnitKind.PROGRAM ? Optional.of("an application") : Optional.empty();
            }
        };
    }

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
