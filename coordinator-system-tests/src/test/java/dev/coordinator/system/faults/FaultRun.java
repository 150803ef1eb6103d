package dev.coordinator.system.faults;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.faults.check.Property;
import dev.coordinator.system.harness.InstalledRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Run of a plan, by a {@link FaultDriver} in a process of its own. With root, that is process 1 of new namespaces, so
 * that the kernel removes all processes, links and mounts of the run when it ends, in whatever way.
 *
 * @param folder has the logs, and the history of a run with violations
 * @param report its first line is the summary
 */
record FaultRun(Path folder, List<String> report) {

    static final List<String> NEW_NAMESPACES =
            List.of("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc");

    /** Abilities that a run leaves unused, for example to see what runs without root. */
    private static final String WITHOUT = System.getProperty("faults.without", "");

    /** Abilities that a run uses only if one of its faults needs them. */
    private static final Set<Ability> ON_DEMAND =
            Set.of(Ability.DISKS, Ability.CLOCKS, Ability.SOCKETS, Ability.PROCESS_IDS);

    static final Path RUNS = Path.of("target", "faults").toAbsolutePath();

    private static final Pattern SECONDS_OF_FAULTS = Pattern.compile("(\\d+) s of faults");

    static FaultRun of(String name, Plan plan) throws IOException, InterruptedException {
        return of(name, plan, InstalledRelease.underTest());
    }

    /** Runs the plan with the nodes and agents of a release, and prints the report without the evidence of violations. */
    static FaultRun of(String name, Plan wanted, Path release) throws IOException, InterruptedException {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "only Linux has the clock that all clients share");
        delete(name);
        Path folder = Files.createDirectory(RUNS.resolve(name));
        Set<Ability> abilities = abilitiesFor(wanted);
        Plan plan = wanted.within(abilities);
        assumeFalse(plan.steps().isEmpty(), "this machine can make none of the faults");
        assumeTrue(abilities.contains(Ability.NETWORK) || !plan.hasSites(), "sites need root");

        List<String> command = new ArrayList<>(abilities.contains(Ability.NETWORK) ? NEW_NAMESPACES : List.of());
        command.addAll(java(FaultDriver.class, "-Xmx2g", "-Dupgrade.from=" + System.getProperty("upgrade.from", "")));
        command.addAll(List.of(folder.toString(), release.toString(), plan.toString()));
        abilities.forEach(ability -> command.add(ability.name()));
        drive(command, folder.resolve("driver.log"), timeLimit(plan));

        Path report = folder.resolve(FaultDriver.REPORT);
        if (!Files.exists(report)) {
            throw new AssertionError(plan + " has no result: " + Files.readString(folder.resolve("driver.log")));
        }
        FaultRun run = new FaultRun(folder, Files.readAllLines(report));
        run.report.stream()
                .filter(line -> !run.evidence().contains(line))
                .forEach(line -> System.out.println("FAULTS " + name + " " + line));
        if (run.violated().isEmpty()) {
            Shell.run(folder, "rm -rf n? copy");
        }
        return run;
    }

    static void delete(String name) throws IOException, InterruptedException {
        Shell.run(Files.createDirectories(RUNS), "rm -rf '" + name + "'");
    }

    /** Whether the run of this name has begun its first step. */
    static boolean hasBegun(String name) throws IOException {
        Path log = RUNS.resolve(name).resolve("driver.log");
        return Files.exists(log) && Files.readString(log).contains(FaultDriver.BEGINS);
    }

    /** The last run of this name, if it had this plan and no violation. */
    static Optional<FaultRun> passedEarlier(String name, Plan wanted) throws IOException, InterruptedException {
        Path report = RUNS.resolve(name).resolve(FaultDriver.REPORT);
        if (!Files.exists(report)) {
            return Optional.empty();
        }
        String ending = "plan: " + wanted.within(abilitiesFor(wanted));
        return Optional.of(new FaultRun(RUNS.resolve(name), Files.readAllLines(report)))
                .filter(run -> run.violated().isEmpty() && run.report.stream().anyMatch(line -> line.endsWith(ending)));
    }

    private static Set<Ability> abilitiesFor(Plan plan) throws IOException, InterruptedException {
        Set<Ability> useful = EnumSet.allOf(Ability.class);
        useful.removeIf(
                ability -> WITHOUT.contains(ability.name()) || (ON_DEMAND.contains(ability) && !plan.needs(ability)));
        return Ability.prepare(useful);
    }

    private static Duration timeLimit(Plan plan) {
        long estimated =
                plan.steps().stream().mapToInt(Plan.Step::estimatedSeconds).sum();
        return Duration.ofSeconds(600 + 3 * estimated);
    }

    /** Runs a driver until it ends or its time is over, and ends all that it has started. */
    static void drive(List<String> command, Path log, Duration limit) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(?i)COORD.*|.*_proxy"));
        Process driver = builder.start();
        try {
            driver.waitFor(limit.toSeconds(), TimeUnit.SECONDS);
        } finally {
            driver.descendants().forEach(ProcessHandle::destroyForcibly);
            driver.destroyForcibly().waitFor();
        }
    }

    /** Command line of a class of the tests, with little use of the processor at its start. */
    static List<String> java(Class<?> main, String... options) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Dio.netty.leakDetection.level=disabled",
                "-Dcom.google.protobuf.use_unsafe_pre22_gencode"));
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        return command;
    }

    List<Property> violated() {
        return Stream.of(Property.values())
                .filter(property -> report.stream().anyMatch(line -> isEvidence(line, property)))
                .toList();
    }

    List<String> evidence() {
        return report.stream()
                .filter(line -> Stream.of(Property.values()).anyMatch(property -> isEvidence(line, property)))
                .toList();
    }

    /** From the beginning of the first step until the cluster had recovered from the last one. */
    long secondsOfFaults() {
        return SECONDS_OF_FAULTS
                .matcher(report.get(0))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    private static boolean isEvidence(String line, Property property) {
        return line.startsWith(property + ": ");
    }

    @Override
    public String toString() {
        return String.join("\n", report) + "\nLogs and history: " + folder;
    }
}
