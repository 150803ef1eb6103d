package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What {@code coordctl run} rejects before it starts anything. */
class RunUsageTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    @TempDir
    private Path folder;

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner().at(node);

    RunUsageTest() {
        PoolSettings settings = PoolSettings.newBuilder()
                .setLeaseTtlMs(3_000)
                .setSafetyMarginMs(300)
                .setCheckInIntervalMs(1_000)
                .build();
        GetPoolResponse answer = GetPoolResponse.newBuilder()
                .setPool(Pool.newBuilder().setSettings(settings))
                .build();
        node.answers(PoolServiceGrpc.getGetPoolMethod(), question -> answer);
    }

    /** The command looks for this program, but doesn't start it. */
    @BeforeEach
    void installEmptyProgram() throws IOException {
        Path programs = Files.createDirectory(folder.resolve("bin"));
        Files.setPosixFilePermissions(
                Files.createFile(programs.resolve("true")), PosixFilePermissions.fromString("rwx------"));
        cli.with("PATH", programs.toString());
    }

    @AfterEach
    void nothingWasRequestedOrCreated() {
        assertThat(node.requests(CheckInRequest.class)).isEmpty();
        assertThat(folder.resolve("state")).doesNotExist();
        node.close();
    }

    @Test
    void aStopTimeoutBeyondTheLeaseIsRejected() {
        golden.check(2, runs("--stop-timeout=5s", "true", "--help"));
    }

    @Test
    void optionsBeyondTheirLimitsAreRejected() {
        for (String option : List.of(
                "--restart-limit=-1",
                "--restart-delay=0",
                "--health-failures=0",
                "--hook-timeout=8d",
                "--label=a b=c",
                "--lease-ttl=4h",
                "--restart=sometimes")) {
            golden.check(2, runs(option, "true", "--help"));
        }
    }

    @Test
    void aWrongLivenessCheckIsRejected() {
        for (String option : List.of(
                "--liveness-command=",
                "--liveness-http=localhost:8080/health",
                "--liveness-http=http://localhost:65536/",
                "--liveness-http=http://me:secret@localhost/",
                "--liveness-tcp=1883",
                "--liveness-tcp=:1883",
                "--liveness-failures=2")) {
            golden.check(2, runs(option, "true"));
        }
        for (String option : List.of(
                "--liveness-tcp=localhost:1883",
                "--liveness-failures=0",
                "--liveness-timeout=0",
                "--schedule=@daily")) {
            golden.check(2, runs("--liveness-command=true", option, "true"));
        }
    }

    @Test
    void aWrongScheduleIsRejected() {
        for (String schedule : List.of("0 3 * *", "0 25 * * *", "0 0 30 2 *", "daily at three o'clock sharp")) {
            golden.check(2, runs("--schedule=" + schedule, "true"));
        }
        for (String option : List.of("--time-zone=Berlin", "--job=a b", "--catch-up=0s", "--restart=always")) {
            golden.check(2, runs("--schedule=@daily", option, "true"));
        }
        golden.check(2, runs("--catch-up=1h", "true"));
    }

    /** No command reads its arguments from an {@code @file}. */
    @Test
    void anArgumentWithAnAtSignIsTakenLiterally() throws Exception {
        String word = "@" + Files.writeString(folder.resolve("words"), "true");

        Result result = runs("--", word);

        assertThat(result.status()).isEqualTo(127);
        assertThat(result.err()).contains(word);
    }

    @Test
    void aProgramThatIsMissingOrNotExecutableIsReported() throws Exception {
        String text = Files.createFile(folder.resolve("text")).toString();

        golden.check(127, runs("--", "no-such-program"));
        golden.check(126, runs("--", text));
        golden.check(2, cli.run("run", "--pool", "orders", "--id", "app-1"));
        golden.check(2, cli.run("run", "--pool", "orders", "--", "true"));
    }

    private Result runs(String option, String... command) {
        Stream<String> before = Stream.of(
                "run",
                "--pool",
                "orders",
                "--id",
                "app-1",
                "--state-dir",
                folder.resolve("state").toString(),
                option);
        return cli.run(Stream.concat(before, Stream.of(command)).toArray(String[]::new));
    }
}
