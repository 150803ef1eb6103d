package dev.coordinator.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.node.command.ServerExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules for the systemd units, also for new ones. {@code host-tests/suites/updates} runs them under systemd. */
final class UnitsTest {

    private static final Path UNITS = Path.of("..", "deploy", "systemd");

    /** The units that keep running. */
    static List<String> units() throws IOException {
        return named(
                name -> name.endsWith(".service") && !Files.exists(UNITS.resolve(name.replace(".service", ".timer"))));
    }

    static List<String> timers() throws IOException {
        return named(name -> name.endsWith(".timer"));
    }

    private static List<String> named(Predicate<String> isWanted) throws IOException {
        try (Stream<Path> files = Files.list(UNITS)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(isWanted)
                    .toList();
        }
    }

    /** By default, systemd waits for ever for a service of this type, and its timer then never fires again. */
    @ParameterizedTest
    @MethodSource("timers")
    void neitherADowntimeNorAHangEndsTheRunsOfATimer(String timer) throws IOException {
        String service = timer.replace(".timer", ".service");

        if (values(timer, "OnCalendar").isEmpty()) {
            assertThat(values(timer, "OnBootSec")).hasSize(1); // It starts again with each boot.
        } else {
            assertThat(values(timer, "Persistent")).containsExactly("yes");
        }
        assertThat(values(service, "Type")).containsExactly("oneshot");
        assertThat(values(service, "TimeoutStartSec")).hasSize(1);
    }

    /** A missing Java or a wrong clock gives status 2. */
    @ParameterizedTest
    @MethodSource("units")
    void noUnitGivesUpOnAConditionThatCanPass(String unit) throws IOException {
        assertThat(values(unit, "Restart")).containsAnyOf("always", "on-failure");
        assertThat(values(unit, "StartLimitIntervalSec")).containsExactly("0");
        assertThat(values(unit, "RestartPreventExitStatus"))
                .doesNotContain("1", "126", "127", "" + ServerExitStatus.USAGE, "" + ServerExitStatus.CANNOT_START);
    }

    @ParameterizedTest
    @MethodSource("units")
    void noUnitStopsBecauseTheKernelHasKilledTheWriterOfTheArchive(String unit) throws IOException {
        assertThat(values(unit, "OOMPolicy")).containsExactly("continue");
    }

    /** The folder of coordctl-service@ is private. Its containers mount that of their gate, which belongs to no unit. */
    @ParameterizedTest
    @MethodSource("units")
    void foldersThatContainersMountSurviveAStop(String unit) throws IOException {
        if (!values(unit, "RuntimeDirectory").isEmpty()
                && !values(unit, "RuntimeDirectoryMode").contains("0700")) {
            assertThat(values(unit, "RuntimeDirectoryPreserve")).containsExactly("yes");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordctl-run@.service", "coordctl-cron@.service"})
    void programsStopBeforeTheirFilesTheAgentAndTheNode(String unit) throws IOException {
        assertThat(values(unit, "After"))
                .contains("remote-fs.target", "coordctl-agent.service", "coordinator-server.service");
    }

    @Test
    void agentStopsBeforeTheNode() throws IOException {
        assertThat(values("coordctl-agent.service", "After")).contains("coordinator-server.service");
    }

    private static List<String> values(String unit, String key) throws IOException {
        return Files.readAllLines(UNITS.resolve(unit)).stream()
                .filter(line -> line.startsWith(key + "="))
                .flatMap(line -> Stream.of(line.substring(key.length() + 1).split(" ", -1)))
                .toList();
    }
}
