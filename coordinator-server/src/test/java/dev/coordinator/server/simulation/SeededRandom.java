package dev.coordinator.server.simulation;

import java.util.random.RandomGenerator;

/**
 * Random numbers of a run, all from its seed: the same on every release of Java, which the library's own generators
 * don't guarantee.
 */
final class SeededRandom implements RandomGenerator {

    private static final long STEP = 0x9E3779B97F4A7C15L;

    private long state;

    SeededRandom(long seed) {
        state = mixed(seed * STEP + 1);
    }

    /** An independent stream of numbers, so that the draws of one part don't shift those of another. */
    SeededRandom fork() {
        return new SeededRandom(nextLong());
    }

    @Override
    public long nextLong() {
        state += STEP;
        return mixed(state);
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    /** From 0 to {@code bound} - 1. */
    int below(int bound) {
        return (int) (((nextLong() >>> 33) * bound) >>> 31);
    }

    /** Both bounds are included. */
    long between(long min, long max) {
        return min + Long.remainderUnsigned(nextLong(), max - min + 1);
    }

    boolean percent(int ofHundred) {
        return below(100) < ofHundred;
    }

    boolean perMille(int ofThousand) {
        return below(1000) < ofThousand;
    }

    @SafeVarargs
    final <T> T oneOf(T... values) {
        return values[below(values.length)];
    }

    private static long mixed(long value) {
        long z = value;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
