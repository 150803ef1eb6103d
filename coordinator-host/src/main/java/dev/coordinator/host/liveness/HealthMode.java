package dev.coordinator.host.liveness;

/** What a failing health check means. */
public enum HealthMode {
    /** The instance can't be primary. */
    REQUIRE,

    /** The instance gives way, but only to one whose check succeeds. */
    PREFER
}
