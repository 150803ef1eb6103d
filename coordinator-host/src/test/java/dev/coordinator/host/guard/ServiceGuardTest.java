package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.FullTier;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The guard of a service, as a real process. Plain files stand in for the cgroup, and a script for {@code systemctl}, so it needs
 * no root. {@code host-tests/run} runs it with the real ones.
 */
@Timeout(120)
@FullTier("starts processes, whose deadlines follow the machine's uptime")
final class ServiceGuardTest {

    private static final long LONG = 60_000;

    /** Notes each call and whether the gate was open, and waits until the test gives it an exit status. */
    private static final String SYSTEMCTL = """
            cd "$0"; test -e gate/lease && echo open >>stops || echo shut >>stops
            for _ in $(seq 6000); do [ -s status ] && exit "$(cat status; rm status)"; sleep 0.01; done
            """;

    private final Path folder;
    private final Path cgroup;
    private final Path lease;
    private final Path guardFile;
    private final List<String> more = new ArrayList<>(List.of("variable COORDINATOR_EPOCH=7"));
    private final List<Process> started = new ArrayList<>();

    ServiceGuardTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.cgroup = Files.createDirectory(folder.resolve("web.service"));
        this.lease = Files.createDirectory(folder.resolve("gate")).resolve("lease");
        this.guardFile = TestGuards.nativeIn(folder).backstopFile();
        Files.createFile(cgroup.resolve("cgroup.kill"));
        Files.createFile(folder.resolve("stops"));
        setPopulated(true);
    }

    @AfterEach
    void endProcesses() {
        for (Process guard : started) {
            List<ProcessHandle> commands = guard.descendants().toList();
            guard.destroyForcibly();
            commands.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void theEndIsReportedOnlyAfterAStopBehindTheShutGate() throws IOException {
        try (GuardPipes guard = startService()) {
            assertThat(lease).hasContent("COORDINATOR_EPOCH=7");
            guard.send("stop 15 " + inHundredths(LONG));
            awaitStops(1);
            setPopulated(false);
            finishStop(1); // As if a start had cancelled the job.
            awaitStops(2);
            finishStop(0);

            assertThat(guard.nextReport()).hasValue("ended 0 program");
        }
        assertThat(folder.resolve("stops")).hasContent("shut\nshut");
        assertThat(cgroup.resolve("cgroup.kill")).isEmptyFile();
        assertThat(folder.resolve("gate").toFile().list()).containsExactly(".variables");
        assertThat(folder.resolve("gate/.variables")).hasContent("COORDINATOR_EPOCH=7");
    }

    @Test
    void atTheDeadlineTheCgroupIsKilledAgainAndAgainWhileSystemdHangs() throws IOException {
        try (GuardPipes guard = startService()) {
            guard.send("until " + inHundredths(1) + " " + inHundredths(5));

            awaitKill();
            Files.writeString(cgroup.resolve("cgroup.kill"), "");
            awaitKill();
            assertThat(lease).doesNotExist();
        }
    }

    @Test
    void whatASuccessfulStopLeavesBehindIsKilledAtOnce() throws IOException {
        try (GuardPipes guard = startService()) {
            guard.send("stop 15 " + inHundredths(LONG));
            finishStop(0);

            awaitKill();
            setPopulated(false);
            assertThat(guard.nextReport()).hasValue("killed leftovers " + cgroup);
            assertThat(guard.nextReport()).hasValue("ended 137 program");
        }
    }

    @Test
    void aProjectThatHangsInItsStopLeavesTimeToTheOtherUnits() throws IOException {
        more.addAll(List.of("first-stop /bin/sh", "first-stop -c", "first-stop exec sleep 100"));

        try (GuardPipes guard = startService()) {
            long halfTime = inHundredths(500);
            guard.send("stop 15 " + (halfTime + 500));
            awaitStops(1);

            assertThat(hasKilled()).isFalse();
            assertThat(inHundredths(0)).isGreaterThanOrEqualTo(halfTime);
        }
    }

    @Test
    void aProjectKeepsItsHalfOfAPlannedStopThatOutlastsTheLease() throws IOException {
        more.addAll(List.of("first-stop /bin/sh", "first-stop -c", "first-stop exec sleep 100"));

        try (GuardPipes guard = startService()) {
            long halfTime = inHundredths(300);
            guard.send("stop 15 " + (halfTime + 100));
            guard.send("first-stop-until " + halfTime);
            awaitStops(1);

            assertThat(inHundredths(0)).isGreaterThanOrEqualTo(halfTime - 1);
        }
    }

    @Test
    void theBackstopLearnsOfAKillThatIsPutOff() throws IOException {
        Path recorded = folder.resolve("gate/.kill-time");
        try (GuardPipes guard = startService()) {
            guard.send("stop 15 " + inHundredths(LONG / 2));
            awaitStops(1);
            byte[] first = Files.readAllBytes(recorded);

            guard.send("stop 15 " + inHundredths(LONG));
            await("the later time").until(() -> !Arrays.equals(Files.readAllBytes(recorded), first));

            guard.send("stop 15 0");
            awaitKill();
            setPopulated(false);
            finishStop(0);
            assertThat(guard.nextReport().orElseThrow()).matches("killed \\d+ .*/web.service");
        }
    }

    /** As after the pool has got a shorter lease. systemd's watchdog is set with the same call. */
    @Test
    void aLaterTimeToStopIsPublishedAlthoughTheTimeToKillStays() throws IOException {
        Path recorded = folder.resolve("gate/.kill-time");
        try (GuardPipes guard = startService()) {
            long kill = inHundredths(2 * LONG);
            for (long stop : List.of(kill - 1_200, kill - 100)) {
                Files.delete(recorded);
                guard.send("until " + stop + " " + kill);
                await("the deadlines").until(() -> Files.exists(recorded));
            }
        }
    }

    @Test
    void theDeathOfCoordctlStopsTheService() throws IOException {
        startService().close();

        awaitStops(1);
        assertThat(lease).doesNotExist();
    }

    @Test
    void theBackstopKeepsTheDeadlineOfAKilledGuard() throws Exception {
        try (GuardPipes guard = startService()) {
            Path recorded = folder.resolve("gate/.kill-time");
            ByteBuffer distant = ByteBuffer.wrap(Files.readAllBytes(recorded));
            guard.send("stop 15 " + inHundredths(1));
            awaitStops(1);
            assertThat(ByteBuffer.wrap(Files.readAllBytes(recorded))).isNotEqualTo(distant);
            endProcesses();
            started.get(0).waitFor();
        }
        Files.writeString(cgroup.resolve("cgroup.kill"), "");

        Process backstop = startBackstop(cgroup.toString());
        await("a kill long before the backstop's own limit of a minute")
                .atMost(Duration.ofSeconds(30))
                .until(this::hasKilled);
        setPopulated(false);
        finishStop(0);
        assertThat(backstop.waitFor()).isZero();
        assertThat(backstop.getErrorStream()).hasContent("primary-guard: Killed: the processes in " + cgroup + ".");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "web.service",
                "FOLDER",
                "FOLDER/.service",
                "FOLDER/system.slice",
                "FOLDER/coordinator.slice",
                "FOLDER/web.service/.."
            })
    void aPathThatCouldNameMoreThanOneServiceIsRejected(String path) throws Exception {
        assertThat(startBackstop(path.replace("FOLDER", folder.toString())).waitFor())
                .isEqualTo(2);
        assertThat(folder.resolve("stops")).isEmptyFile();
    }

    @Test
    void aGroupEndsWhenAllCgroupsAreEmptyAndThenItsAddressesAreGone() throws IOException {
        Path worker = Files.createDirectory(folder.resolve("worker.service"));
        Files.createFile(worker.resolve("cgroup.kill"));
        Files.writeString(worker.resolve("cgroup.events"), "populated 1\n");
        String failsOnce = "cd \"$0\"; cat cgroup.events >>removals; [ $(wc -l <removals) = 2 ]";
        more.addAll(List.of(
                "cgroup " + worker,
                "last-stop /bin/sh",
                "last-stop -c",
                "last-stop " + failsOnce,
                "last-stop " + worker));
        setPopulated(false);

        try (GuardPipes guard = startService()) {
            guard.send("stop 15 " + inHundredths(LONG));
            finishStop(0);
            await("the kill of the second member").until(() -> Files.size(worker.resolve("cgroup.kill")) > 0);
            Files.writeString(worker.resolve("cgroup.events"), "populated 0\n");
            assertThat(guard.nextReport()).hasValue("killed leftovers " + worker);
            assertThat(guard.nextReport()).hasValue("ended 137 program");
        }
        assertThat(worker.resolve("removals")).hasContent("populated 0\npopulated 0");
    }

    private GuardPipes startService() throws IOException {
        Process guard = start(guardFile.toString());
        GuardPipes pipes = GuardPipes.open(guard, Time.system());
        pipes.send(request(cgroup.toString(), inHundredths(LONG)));
        assertThat(pipes.nextReport()).hasValue("guard " + guard.pid());
        assertThat(pipes.nextReport()).isEqualTo(Optional.of("started " + guard.pid()));
        return pipes;
    }

    private Process startBackstop(String path) throws IOException {
        Path file = Files.write(folder.resolve("request"), request(path, 0));
        return start(guardFile.toString(), "--backstop", file.toString());
    }

    private Process start(String... command) throws IOException {
        started.add(new ProcessBuilder(command).start());
        return started.get(started.size() - 1);
    }

    private byte[] request(String path, long deadline) {
        return String.join(
                        "\0",
                        "gate " + lease.getParent(),
                        "cgroup " + path,
                        "unit-stop /bin/sh",
                        "unit-stop -c",
                        "unit-stop " + SYSTEMCTL,
                        "unit-stop " + folder,
                        String.join("\0", more),
                        "stop-time " + LONG,
                        "start " + deadline + " " + deadline,
                        "")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static long inHundredths(long delay) {
        UptimeClock clock = new UptimeClock(Time.system());
        return clock.hundredths() - clock.offset() + delay;
    }

    private void setPopulated(boolean hasProcess) throws IOException {
        Files.writeString(cgroup.resolve("cgroup.events"), "populated " + (hasProcess ? 1 : 0) + "\nfrozen 0\n");
    }

    private void finishStop(int status) throws IOException {
        Files.writeString(folder.resolve("status"), Integer.toString(status));
    }

    private void awaitStops(int count) {
        await("stop " + count)
                .until(() -> Files.readAllLines(folder.resolve("stops")).size() >= count);
    }

    private void awaitKill() {
        await("cgroup.kill").until(this::hasKilled);
    }

    private boolean hasKilled() throws IOException {
        return Files.readString(cgroup.resolve("cgroup.kill")).equals("1");
    }
}
