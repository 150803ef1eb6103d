package dev.coordinator.cli.fleet;

/** A pool can't be changed yet, because its job is running. Its step is tried again after those of the other pools. */
final class PoolWaitsException extends RuntimeException {

    PoolWaitsException() {
        super(null, null, false, false);
    }
}
