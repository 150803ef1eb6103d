package dev.coordinator.system.faults;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import com.google.common.base.Stopwatch;
import com.google.common.base.Throwables;
import dev.coordinator.system.faults.Fault.Kind;
import dev.coordinator.system.faults.check.Availability;
import dev.coordinator.system.faults.check.Coverage;
import dev.coordinator.system.faults.check.Event;
import dev.coordinator.system.faults.check.Event.Incident;
import dev.coordinator.system.faults.check.History;
import dev.coordinator.system.faults.check.Property;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Process that runs a plan, checks its history and writes a report. {@link FaultRun} starts it. */
public final class FaultDriver {

    static final String REPORT = "report.txt";
    static final String BEGINS = "begins ";

    private static final int EXAMPLES = 3;

    private FaultDriver() {}

    /** Arguments: folder, release, plan, abilities. */
    public static void main(String[] arguments) {
        drive(() -> run(
                Path.of(arguments[0]),
                Path.of(arguments[1]),
                Plan.parse(arguments[2]),
                Stream.of(arguments).skip(3).map(Ability::valueOf).collect(toSet())));
    }

    /** The work of a driver. */
    @FunctionalInterface
    interface DriverWork {
        void run() throws Exception;
    }

    /** Does the work of any driver, logs its failure, and ends the process with all that it has started. */
    static void drive(DriverWork work) {
        Threads.start("parent", FaultDriver::endWithParent);
        try {
            work.run();
        } catch (Exception | AssertionError failed) {
            log(Throwables.getStackTraceAsString(failed));
        } finally {
            end();
        }
    }

    private static void run(Path folder, Path release, Plan plan, Set<Ability> abilities) throws IOException {
        long began = System.nanoTime();
        History history = new History();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> record(history, failure));
        List<String> notes = new ArrayList<>();
        Stopwatch ofFaults = Stopwatch.createUnstarted();
        try {
            Stage stage = new Stage(folder, release, plan, abilities, history, notes);
            stage.awaitStart();
            for (Plan.Step step : plan.steps()) {
                ofFaults.start();
                run(stage, step);
                ofFaults.stop();
            }
            stage.finish();
        } catch (Exception | AssertionError failure) {
            record(history, failure);
        }
        Duration processor = processorTime();
        killChildren();
        Map<Property, List<String>> violations = Property.violations(history);
        if (!violations.isEmpty()) {
            Files.write(
                    folder.resolve("history.txt"),
                    history.all(Event.class).stream().map(Event::toString).toList());
        }
        List<String> report = new ArrayList<>();
        report.add(
                "%s in %d s of faults; %d s in all, %d s of processor time; longest silence %d ms; %s; with %s; plan: %s"
                        .formatted(
                                violations.isEmpty() ? "no violation" : "violated " + violations.keySet(),
                                ofFaults.elapsed().toSeconds(),
                                Duration.ofNanos(System.nanoTime() - began).toSeconds(),
                                processor.toSeconds(),
                                Availability.longestSilences(history).values().stream()
                                        .flatMap(List::stream)
                                        .mapToLong(Duration::toMillis)
                                        .max()
                                        .orElse(0),
                                Stream.of(Coverage.counts(history), Coverage.countsOfDeaths(history))
                                        .flatMap(counts -> counts.entrySet().stream())
                                        .map(count -> count.getValue() + " " + count.getKey())
                                        .collect(joining(", ")),
                                abilities.stream().sorted().toList(),
                                plan));
        report.addAll(notes);
        if (plan.has(Plan.Option.MEASURED)) {
            Availability.longestSilences(history)
                    .forEach((name, silences) -> report.add("silence in " + name + ": " + percentiles(silences)));
        }
        violations.forEach((property, evidence) -> evidence.stream()
                .limit(EXAMPLES)
                .forEach(text -> report.add(property + ": " + text + " (" + evidence.size() + " in all)")));
        Files.write(folder.resolve(REPORT), report);
    }

    /** Faults that leave all nodes serving also last while the cluster recovers from the others. */
    private static void run(Stage stage, Plan.Step step) throws Exception {
        log(BEGINS + step);
        stage.begin(step);
        List<AutoCloseable> beforeRecovery = new ArrayList<>();
        List<AutoCloseable> afterRecovery = new ArrayList<>();
        for (Fault fault : step.faults()) {
            boolean leavesNodes =
                    Set.of(Kind.BACKGROUND, Kind.CLIENT, Kind.AGENT).contains(fault.kind);
            (leavesNodes ? afterRecovery : beforeRecovery).add(fault.injector.inject(stage));
        }
        stage.hold();
        log("ends " + step);
        for (AutoCloseable fault : beforeRecovery) {
            fault.close();
        }
        stage.recover();
        for (AutoCloseable fault : afterRecovery) {
            fault.close();
        }
        stage.awaitAgents();
    }

    /** Of this process and all that it has started. */
    private static Duration processorTime() throws IOException {
        String status = Files.readString(Path.of("/proc/self/stat"));
        // Fields 14 to 17 are the times of this process and of its ended children, in hundredths of a second.
        long ticks = Stream.of(status.substring(status.lastIndexOf(')') + 2).split(" ", -1))
                .skip(11)
                .limit(4)
                .mapToLong(Long::parseLong)
                .sum();
        return ProcessHandle.current()
                .descendants()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ofMillis(10 * ticks), Duration::plus);
    }

    /** Describes sorted times. With fewer than 100, the p99 is the maximum. */
    static String percentiles(List<Duration> sorted) {
        return "median %d ms, p99 %d ms, maximum %d ms of %d"
                .formatted(
                        sorted.get(sorted.size() / 2).toMillis(),
                        sorted.get((sorted.size() * 99 + 99) / 100 - 1).toMillis(),
                        sorted.get(sorted.size() - 1).toMillis(),
                        sorted.size());
    }

    /** With both clocks: nodes log the first, and the history has the second. */
    static void log(String text) {
        System.out.println(Instant.now() + " " + System.nanoTime() + " " + text);
    }

    private static void record(History history, Throwable failure) {
        log(Throwables.getStackTraceAsString(failure));
        history.add(new Incident(failure.toString().replaceAll("\\s+", " ")));
    }

    /** Standard input ends when the test's process does. */
    private static void endWithParent() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException closed) {
            log(closed.toString());
        }
        end();
    }

    private static void killChildren() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    private static void end() {
        killChildren();
        Runtime.getRuntime().halt(0);
    }
}
