package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code run} and {@code cron} do in their units if they can't begin. The stage "hosts" adds systemd. */
@Timeout(120)
@Tag("operations")
final class FailedUnitIT {

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        cluster = new ClusterFixture(folder, 1);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            run --pool=typo --restrat always -- true           | typo       | --restrat
            run --stop-timeout soon --pool=value -- true       | value      | soon
            run --lease-ttl=9h --pool=range -- true            | range      | --lease-ttl
            cron --catchup 1h /missing/typo                    | cron/typo  | --catchup
            cron --catch-up=often --pool-prefix=later /missing | later      | often
            cron --time-zone=Mars /missing/zone                | cron/zone  | Mars
            """)
    void aWrongOptionIsReportedInThePoolUntilTheUnitStops(String commandLine, String pool, String reason)
            throws Exception {
        Process unit = startUnit(commandLine.split(" ", -1));

        awaitReport(pool, reason);

        unit.destroy();
        assertThat(unit.waitFor()).isEqualTo(143);
    }

    @Test
    void aCrontabThatAppearsEndsTheReport() throws Exception {
        Path crontab = cluster.file("late");
        Process first = startUnit("cron", crontab.toString());
        awaitReport("cron/late", crontab.toString());

        Files.writeString(crontab, "0 3 * * * true\n");

        assertThat(first.waitFor()).isEqualTo(2);
        Process second = startUnit("cron", crontab.toString());
        await("the end of the report").untilAsserted(() -> {
            assertThat(cluster.run("pool", "cron/late", "-o", "json")).isZero();
            assertThat(cluster.output()).doesNotContain("\"start-");
        });
        second.destroy();
    }

    @Test
    void theWordsOfAWrongLineStayOnItsHost() throws Exception {
        Path crontab = Files.writeString(cluster.file("wrong"), "0 3 * * hunter2 true\n");
        Process unit = startUnit("cron", crontab.toString());

        await("the report").untilAsserted(() -> {
            cluster.run("pool", "cron/wrong", "-o", "json");
            assertThat(cluster.output()).contains(crontab + ": line 1");
        });

        assertThat(cluster.output()).doesNotContain("hunter2");
        assertThat(cluster.file("units.log")).content().contains("hunter2");
        unit.destroy();
    }

    @ParameterizedTest
    @CsvSource({"other, true", "delegated-work, false"})
    void aUnitWhoseProgramIsDockerKeepsRunningAndIsAProblemUntilThatIsDeclared(String accepted, boolean isProblem)
            throws Exception {
        Path started = cluster.file(accepted + ".started");
        Path standIn = Files.writeString(cluster.file("docker"), "#!/bin/sh\ntouch \"$2\"; exec sleep 120\n");
        assertThat(standIn.toFile().setExecutable(true)).isTrue();

        Process unit = startUnit(
                "run",
                "--pool=" + accepted,
                "--accept=" + accepted,
                "--",
                standIn.toString(),
                "run",
                started.toString());

        await("the program").until(() -> Files.exists(started));
        cluster.run("pool", accepted, "-o", "json");
        assertThat(cluster.output().contains("that is not declared; on a: delegated-work"))
                .isEqualTo(isProblem);
        unit.destroy();
        assertThat(unit.waitFor()).isEqualTo(143);
    }

    @Test
    void outsideOfAUnitAWrongOptionJoinsNothing() throws Exception {
        assertThat(cluster.run("cron", "--id=a", "--catchup=1h", "/missing/shell"))
                .isEqualTo(2);

        assertThat(cluster.run("pool", "cron/shell")).isEqualTo(3);
    }

    private static Process startUnit(String... words) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(1, List.of("--id=a", "--state-dir=" + cluster.state()));
        return cluster.startAsUnit("units.log", arguments);
    }

    private static void awaitReport(String pool, String reason) {
        await(reason).untilAsserted(() -> {
            cluster.run("pool", pool, "-o", "json");
            assertThat(cluster.output()).contains("start-impossible", reason);
        });
    }
}
