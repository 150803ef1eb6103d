package dev.coordinator.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Code that uses the machine's clock can only be tested by waiting, and such tests fail on a busy machine. So all
 * modules receive their time through {@link dev.coordinator.time.Time}, and the tests of the first tier control it.
 */
final class ClockRulesTest {

    private static final List<JavaSource> SOURCES = JavaSource.allBelow(Path.of(".."));

    private static final List<JavaSource> PRODUCT =
            SOURCES.stream().filter(source -> !source.isTest()).toList();

    /** Without this class, which names all that is forbidden. */
    private static final List<JavaSource> FIRST_TIER = SOURCES.stream()
            .filter(source -> !className(source).equals(ClockRulesTest.class.getSimpleName()))
            .flatMap(source -> FirstTierSource.of(source).stream())
            .toList();

    private static final List<String> READS_OR_SLEEPS = List.of(
            "System.nanoTime",
            "System.currentTimeMillis",
            "Instant.now",
            "Date.now",
            "Time.now",
            "Year.now",
            "Clock.system",
            "InstantSource.system",
            "new Date()",
            "Stopwatch.create",
            "Thread" + ".sleep", // In two parts, because SourceRulesTest looks for it too.
            "SECONDS.sleep",
            "MINUTES.sleep",
            "SECONDS.timedWait",
            "sleepUninterruptibly",
            "parkNanos",
            " wait(",
            ".wait(",
            "delayedExecutor(",
            "completeOnTimeout(");

    private static final List<String> SETS_A_TIMER = List.of(
            ".orTimeout(",
            "new ScheduledThreadPoolExecutor",
            "newScheduledThreadPool",
            "ScheduledExecutor(",
            "new Timer(");

    private static final List<String> CHOOSES_SYSTEM_TIME = List.of("Time.system");

    /** Awaitility's ways to let time pass. */
    private static final List<String> LETS_TIME_PASS = List.of(".pollDelay(", ".during(", ".atLeast(");

    private static final List<String> STARTS_OR_SKIPS = List.of(
            "new ProcessBuilder", "InstalledTools.require", "assumeTrue(", "assumeFalse(", "assumeThat(", "@Enabled");

    /** These look like forbidden calls, but use no time. */
    private static final List<String> HARMLESS = List.of("wait()", ".pollDelay(Duration.ZERO)");

    @Test
    void onlyTheTimeModuleUsesTheMachinesClock() {
        assertThat(Stream.of(READS_OR_SLEEPS, SETS_A_TIMER).flatMap(calls -> places(PRODUCT, calls)))
                .as("use the methods of a Time that the class receives")
                .isNotEmpty()
                .filteredOn(place -> !place.startsWith("coordinator-time/"))
                .isEmpty();
    }

    /** These start a program, are public factories, or are created by a library. They pass the time on. ChildProcesses compares it with the starts of real processes. */
    @Test
    void onlyEntryPointsChooseTheMachinesTime() {
        assertThat(PRODUCT)
                .filteredOn(source ->
                        places(List.of(source), CHOOSES_SYSTEM_TIME).findAny().isPresent())
                .map(ClockRulesTest::className)
                .as("take a Time as a parameter")
                .containsExactlyInAnyOrder(
                        "Main",
                        "ServerCommand",
                        "CoordinatorNode",
                        "ClassArchiveWriter",
                        "LogQueue",
                        "PeerRpcFactory",
                        "ProcessEnvironment",
                        "Coordinator",
                        "CoordinatorBuilder",
                        "ChildProcesses",
                        "FencingVerifier",
                        "VerificationKeys",
                        "CoordinatorAutoConfiguration",
                        "TestCluster");
    }

    @Test
    void noTestOfTheFirstTierUsesRealTime() {
        assertThat(FIRST_TIER)
                .map(ClockRulesTest::className)
                .contains("ClusterTest", "SupervisorTest", "PrimaryOnlyTest");
        assertThat(Stream.of(READS_OR_SLEEPS, CHOOSES_SYSTEM_TIME, LETS_TIME_PASS)
                        .flatMap(calls -> places(FIRST_TIER, calls)))
                .as("advance a ManualTime, or mark the test with @FullTier")
                .isEmpty();
    }

    @Test
    void noTestOfTheFirstTierStartsAProgramOrIsSkipped() {
        assertThat(places(FIRST_TIER, STARTS_OR_SKIPS))
                .as("mark the test with @FullTier")
                .isEmpty();
    }

    @Test
    void aUseOfTheClockIsFoundInTheFirstTierOnly() {
        JavaSource test = new JavaSource("m/src/test/java/ATest.java", """
                class ATest {
                    /** Unlike System.nanoTime(). */
                    @Test
                    void first() {
                        use(System::nanoTime);
                        shared();
                    }

                    @Test
                    @FullTier("reads the clock")
                    void full() {
                        use(Instant.now(), shared(), own());
                    }

                    private long shared() {
                        return System.currentTimeMillis();
                    }

                    private long own() {
                        return System.currentTimeMillis();
                    }
                }
                """);

        assertThat(places(FirstTierSource.of(test).stream().toList(), READS_OR_SLEEPS))
                .containsExactly(test.path() + ":5", test.path() + ":16");
    }

    /** Returns the lines of code with one of these calls, also as a method reference. */
    private static Stream<String> places(List<JavaSource> sources, List<String> calls) {
        return sources.stream().flatMap(source -> {
            String text = HARMLESS.stream()
                    .reduce(source.text().replace("::", "."), (code, harmless) -> code.replace(harmless, ""));
            List<String> used = calls.stream().filter(text::contains).toList();
            List<String> lines = used.isEmpty() ? List.of() : text.lines().toList();
            return IntStream.range(0, lines.size())
                    .filter(line -> !isComment(lines.get(line)) && used.stream().anyMatch(lines.get(line)::contains))
                    .mapToObj(line -> source.path() + ":" + (line + 1));
        });
    }

    private static boolean isComment(String line) {
        return line.stripLeading().startsWith("*") || line.stripLeading().startsWith("/");
    }

    private static String className(JavaSource source) {
        return Path.of(source.path()).getFileName().toString().replace(".java", "");
    }
}
