package dev.coordinator.server.auth;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Permission that can be granted. ADMINISTER implies OPERATE, which implies READ; CHECK_IN is separate. */
public enum Permission {
    /** Check in on behalf of an instance. */
    CHECK_IN,
    /** See pools, their instances and the cluster. */
    READ,
    /** Decide which instance is primary: switch over, fail over, pause, cordon, evict. */
    OPERATE,
    /** Change settings and delete pools; with a grant for all pools also change the cluster and take backups. */
    ADMINISTER;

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
        return this == other || (this != CHECK_IN && other != CHECK_IN && compareTo(other) > 0);
    }
}
