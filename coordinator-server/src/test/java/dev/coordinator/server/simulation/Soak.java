package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Soak test: the simulation for a given time, {@code mvn -B verify -Plong -Drun=soak -Dsoak.minutes=60}. It starts at
 * {@code soak.seed}, or at a random seed, and prints its results in lines that begin with SOAK.
 */
@Tag("soak")
final class Soak {

    @Test
    void everyGuaranteeHoldsThroughAllFaults() throws InterruptedException {
        long began = System.nanoTime();
        long nanos = Duration.ofMinutes(Long.getLong("soak.minutes", 10)).toNanos();
        long first = Long.getLong("soak.seed", System.currentTimeMillis() * 1_000);
        int cores = Runtime.getRuntime().availableProcessors();

        Seeds.Sum sum = new Seeds(first, cores).runWhile(() -> System.nanoTime() - began < nanos);

        long seconds = (System.nanoTime() - began) / 1_000_000_000;
        print(String.format("seeds from %d on, on %d cores, in %,d s", first, cores, seconds));
        sum.lines().forEach(Soak::print);
        assertThat(sum.seeds()).isPositive();
    }

    private static void print(String line) {
        System.out.println("SOAK " + line);
    }
}
