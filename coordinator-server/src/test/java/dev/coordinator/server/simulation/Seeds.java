package dev.coordinator.server.simulation;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runner of many seeds on all cores. Each run has one thread and shares nothing. */
final class Seeds {

    private final AtomicLong next;
    private final int cores;

    /** Begins with the seed {@code first}. */
    Seeds(long first, int cores) {
        this.next = new AtomicLong(first);
        this.cores = cores;
    }

    /** Totals of all runs. */
    record Sum(long seeds, long events, long cpuNanos, CoverageReport coverageReport) {

        private double checkInsPerMinuteAndCore() {
            return coverageReport.of(CoverageItem.CHECK_INS)
                    / (cpuNanos / (double) Duration.ofMinutes(1).toNanos());
        }

        /** Report: how much was done, how fast, and what was covered. */
        Stream<String> lines() {
            return Stream.concat(
                    Stream.of(
                            String.format("seeds: %,d", seeds),
                            String.format("events: %,d", events),
                            String.format("check-ins a minute and core: %,.0f", checkInsPerMinuteAndCore())),
                    coverageReport.toString().lines());
        }
    }

    /** Runs seeds until one fails, whose failure is thrown, or until {@code more} returns false. */
    Sum runWhile(BooleanSupplier more) throws InterruptedException {
        ExecutorService workers = Executors.newFixedThreadPool(cores);
        try {
            List<Future<Sum>> parts = new ArrayList<>();
            for (int i = 0; i < cores; i++) {
                parts.add(workers.submit(() -> part(more)));
            }
            long seeds = 0;
            long events = 0;
            long cpu = 0;
            CoverageReport coverageReport = new CoverageReport();
            for (Future<Sum> part : parts) {
                Sum sum = part.get();
                seeds += sum.seeds;
                events += sum.events;
                cpu += sum.cpuNanos;
                coverageReport.add(sum.coverageReport);
            }
            return new Sum(seeds, events, cpu, coverageReport);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SimulationFailure failure) {
                throw failure;
            }
            throw new IllegalStateException("a worker failed", e);
        } finally {
            workers.shutdownNow();
        }
    }

    /** Runs this number of seeds. */
    Sum run(long howMany) throws InterruptedException {
        long end = next.get() + howMany;
        return runWhile(() -> next.get() < end);
    }

    private Sum part(BooleanSupplier more) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long began = threads.getCurrentThreadCpuTime();
        CoverageReport coverageReport = new CoverageReport();
        long seeds = 0;
        long events = 0;
        while (more.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            Simulation.Outcome outcome = Simulation.run(next.getAndIncrement());
            coverageReport.add(outcome.coverageReport());
            events += outcome.events();
            seeds++;
        }
        return new Sum(seeds, events, threads.getCurrentThreadCpuTime() - began, coverageReport);
    }
}
