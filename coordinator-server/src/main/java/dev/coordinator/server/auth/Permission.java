package dev.coordinator.server.auth;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Permission that can be granted. Some imply others: see {@link #implies}. */
public enum Permission {
    /** Check in on behalf of an instance. */
    CHECK_IN,
    /** See pools, their instances and the cluster. */
    READ,
    /** Decide which instance is primary: switch over, fail over, pause, cordon, evict. */
    OPERATE,
    /** Change settings and delete pools; with a grant for all pools also change the cluster and take backups. */
    ADMINISTER,
    /** See the values of checkpoints. A primary receives those of its pool without this. */
    READ_CHECKPOINTS,
    /** Set and remove checkpoints as an operator. A primary writes those of its pool without this. */
    WRITE_CHECKPOINTS,
    /** State the lease of a pool with a check-in. {@link #CHECK_IN} alone must not change the timing of a pool. */
    SET_LEASE_TTL,
    /** Save backups, which contain all pools. Needs a grant for all pools. */
    BACKUP;

    /** Whether it is for an operator's requests that change or export something. These belong in the audit log. */
    public boolean changesState() {
        return this == OPERATE || this == ADMINISTER || this == WRITE_CHECKPOINTS || this == BACKUP;
    }

    /** Name in the access file: {@code check_in}. */
    public String configName() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<Permission> ofConfigName(String word) {
        return Arrays.stream(values())
                .filter(permission -> permission.configName().equals(word))
                .findFirst();
    }

    boolean implies(Permission other) {
        return this == other
                || switch (this) {
                    case ADMINISTER -> other != CHECK_IN;
                    case WRITE_CHECKPOINTS -> other == READ_CHECKPOINTS || other == READ;
                    case OPERATE, READ_CHECKPOINTS -> other == READ;
                    case CHECK_IN, READ, SET_LEASE_TTL, BACKUP -> false;
                };
    }
}
