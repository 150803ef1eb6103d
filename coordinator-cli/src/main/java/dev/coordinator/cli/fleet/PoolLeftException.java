package dev.coordinator.cli.fleet;

/** Exception that ends the work in one pool, while that in the others continues. The message says why. */
final class PoolLeftException extends RuntimeException {

    PoolLeftException(String why) {
        super(why);
    }
}
