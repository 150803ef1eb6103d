package dev.coordinator.lease.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runner of parallel checks. They start before their results are needed, and end with the runner. */
final class ModelRuns {

    private static final int PARALLEL_CHECKS = 2;

    private final Tlc tlc;
    private final Path folder;
    private final ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_CHECKS);
    private final Map<ModelCheck, Future<ModelResult>> modelResults = new ConcurrentHashMap<>();

    ModelRuns(Tlc tlc, Path folder) {
        this.tlc = tlc;
        this.folder = folder;
    }

    void begin(ModelCheck modelCheck) {
        modelResults.computeIfAbsent(modelCheck, this::submit);
    }

    /** Waits for a check and prints its result, with all steps if {@code -Dmodel.traces} is set. */
    ModelResult of(ModelCheck modelCheck) throws ExecutionException, InterruptedException {
        ModelResult modelResult =
                modelResults.computeIfAbsent(modelCheck, this::submit).get();
        System.out.println("MODEL " + modelCheck + ": "
                + modelResult
                        .violated()
                        .map(property -> property + " violated after " + modelResult.steps() + " steps")
                        .orElse(modelResult.complete() ? "holds" : "holds so far")
                + ", " + modelResult.states() + " states");
        if (System.getProperty("model.traces") != null) {
            modelResult.trace().forEach(System.out::println);
        }
        return modelResult;
    }

    private Future<ModelResult> submit(ModelCheck modelCheck) {
        return threads.submit(() -> run(modelCheck));
    }

    private ModelResult run(ModelCheck modelCheck) throws InterruptedException {
        try {
            return tlc.run(modelCheck, Files.createTempDirectory(folder, "check"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void end() throws InterruptedException {
        threads.shutdownNow();
        if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("a check continues although it was interrupted");
        }
    }
}
