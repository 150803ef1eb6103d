package dev.coordinator.system.cli;

import static dev.coordinator.system.cli.CommandTerminal.COLUMNS;
import static dev.coordinator.system.cli.CommandTerminal.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobScheduler;
import dev.coordinator.client.internal.job.ProgramRun;
import dev.coordinator.client.internal.job.RunEnd;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobSchedule;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterCli.TerminalResult;
import dev.coordinator.system.harness.ClusterCli.Typed;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.v1.JobIncidentKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands for pools and instances, on a terminal. The tests share one node, and each has a pool of its own. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("operations")
class PoolCommandsIT {

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static ClusterCli cli;

    @RegisterExtension
    private final CommandTerminal terminal = new CommandTerminal(() -> cli);

    private final List<Coordinator> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = new ClusterFixture(folder, 1);
        cli = new ClusterCli(cluster, cluster.nodes().endpointList());
        cluster.nodes().awaitCaughtUp();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void leave() {
        clients.forEach(Coordinator::close);
    }

    @Test
    @RunsCommands({"pool set", "pools", "pool", "instances", "history", "explain"})
    void aPoolIsShown() {
        long epoch = startPool("orders");

        terminal.expect(0, "lease-ttl +2m +3m", "pool", "set", "orders", "--lease-ttl", "3m", "--dry-run");
        terminal.expect(0, "orders .*app-a +" + epoch + " ", "pools");
        terminal.expect(0, "app-a .*app-b", "pool", "orders");
        terminal.expect(0, "app-b .* zone=orders", "instances", "orders", "-o", "wide");
        terminal.expect(0, "app-a ", "history", "orders");
        terminal.expect(0, "app-a .*app-b", "explain", "orders");
    }

    /** The test causes a problem, because status 0 is never certain: on a busy machine, the disk may be a problem. */
    @Test
    @RunsCommands("doctor")
    void doctorReportsThePoolThatHasNoPrimary() {
        startPool("sound");
        Membership primary = join("stuck", "app-a");
        await("a primary of stuck").until(primary::fencingToken, OptionalLong::isPresent);
        await("a standby of stuck").until(join("stuck", "app-b")::isRegistered);
        terminal.expect(0, "stuck", "pause", "stuck");
        primary.close();
        await("the end of the lease").until(() -> cli.run("pool", "stuck").out().contains("no primary"));

        TerminalResult doctor = cli.runOnTerminal(COLUMNS, "doctor");

        terminal.check(
                doctor,
                1,
                "problem pool stuck: no primary.* coordctl resume stuck .*all nodes respond: 1 node",
                "doctor");
        assertThat(doctor.text()).doesNotContain("problem pool sound");
    }

    @Test
    @RunsCommands("watch")
    void aPoolIsWatched() throws Exception {
        startPool("watched");

        terminal.expectUntil("app-a", "watched .*app-a", "watch", "watched");
    }

    @Test
    @RunsCommands("top")
    void topShowsAPool() throws Exception {
        startPool("busy");

        cli.runFullScreen(List.of(new Typed("busy", "q")), "top");
        terminal.markTried("top");
    }

    @Test
    @RunsCommands({"switchover", "call-off", "failover"})
    void thePrimaryIsMoved() {
        long epoch = startPool("moved");
        String reason = "the node is to be repaired, see https://example.org/machines/n1/repairs/2026-0017";

        terminal.expect(0, "app-a .*app-b", "switchover", "moved", "--dry-run");
        terminal.expect(
                0, "app-b .*\\b" + (epoch + 1) + "\\b", "switchover", "moved", "--to", "app-b", "--comment", reason);
        terminal.expect(3, "app-missing", "switchover", "moved", "--to", "app-missing");
        terminal.expect(0, "\\d{4}-\\d\\d-\\d\\dT", "switchover", "moved", "--at", "in 2h");
        terminal.expect(0, "", "switchover", "moved", "--cancel");
        terminal.expect(0, "app-b", "call-off", "moved");
        terminal.expect(
                0, "app-a .*\\b" + (epoch + 2) + "\\b", "failover", "moved", "--comment", "北京的节点坏了，请换一台机器，谢谢大家的帮助");
        terminal.expect(0, reason, "history", "moved");
    }

    @Test
    @RunsCommands({"apply", "export", "rebalance", "drain"})
    void manyPoolsAreChangedAtOnce() throws Exception {
        startPool("fleet");
        Path file = Files.writeString(cluster.file("pools.yaml"), "pools: {fleet: {hold_down: 1m}}");

        terminal.expect(0, "fleet hold_down 5m 1m", "apply", "-f", file.toString());
        terminal.expect(0, "fleet: .*hold_down: 1m", "export");
        terminal.expect(0, "fleet 1 1", "rebalance", "--by", "zone", "--prefix", "fleet");
        terminal.expect(1, "fleet is left", "drain", "--label", "zone=fleet");
    }

    @Test
    @RunsCommands({"site", "site prefer", "site clear"})
    void aSiteIsPreferredForAPrefix() {
        Membership inFra = join(Member.of("sited", "app-a").label("site", "fra"));
        await("a primary of sited").until(inFra::fencingToken, OptionalLong::isPresent);
        Membership inAms = join(Member.of("sited", "app-b").label("site", "ams"));
        await("a standby of sited").until(inAms::isRegistered);

        terminal.expect(0, "sited app-a app-b done", "site", "prefer", "ams", "--prefix", "sited", "--yes");
        terminal.expect(0, "ams .*1 1 fra .*1 0 .*sited\\* ams", "site");
        terminal.expect(0, "prefer site ams", "history", "sited");
        terminal.expect(0, "No site is preferred", "site", "clear");
        await("the lease in ams").until(inAms::fencingToken, OptionalLong::isPresent);
    }

    @Test
    @RunsCommands({"checkpoint set", "checkpoint show", "checkpoint clear"})
    void checkpointsAreChanged() {
        startPool("ledger");

        terminal.expect(0, "cursor", "checkpoint", "set", "ledger", "cursor=" + "1234567890".repeat(20), "--yes");
        terminal.expect(0, "cursor +200 +1234", "checkpoint", "show", "ledger");
        terminal.expect(0, "cursor", "checkpoint", "clear", "ledger", "--yes");
    }

    @Test
    @RunsCommands({"pause", "resume", "cordon", "uncordon", "evict"})
    void aPoolIsPausedAndAnInstanceIsCordoned() {
        startPool("batch");

        terminal.expect(0, "10m", "pause", "batch", "--for", "10m", "--comment", "network");
        terminal.expect(0, "network", "pool", "batch");
        terminal.expect(0, "batch", "resume", "batch");
        terminal.expect(0, "app-b .*10m", "cordon", "batch", "app-b", "--for", "10m");
        terminal.expect(0, "app-b", "uncordon", "batch", "app-b");
        terminal.expect(0, "app-b", "evict", "batch", "app-b", "--yes");
    }

    @Test
    @RunsCommands({"jobs", "jobs show", "jobs run", "jobs stop", "jobs pause", "jobs resume"})
    void aJobIsOperated() {
        Membership host = join("nightly", "host-1");
        JobSchedule yearly = new JobSchedule.FixedDelay(Duration.ofDays(365), Duration.ofDays(365));
        JobDefinition job = new JobDefinition("backup", yearly, Duration.ofDays(1), false, "");
        ProgramRun.Launcher fails = run -> {
            run.record(new RunEnd(Optional.of(JobIncidentKind.JOB_INCIDENT_KIND_FAILED), OptionalInt.of(7), "", false));
            run.end();
        };
        JobScheduler.of(host).add(new DeclaredJob(job, Optional.empty(), Optional.empty(), () -> fails));
        terminal.expectSoon("Next run", "jobs", "show", "nightly");

        terminal.expect(0, "Paused job backup", "jobs", "pause", "nightly", "--reason", "repair");
        terminal.expect(0, "Requested a run", "jobs", "run", "nightly", "backup");
        terminal.expectSoon("repair.*host-1 .*failed +7", "jobs", "show", "nightly");
        terminal.expect(0, "nightly +backup .*failed", "jobs", "--with-findings");
        terminal.expect(0, "follows its schedule", "jobs", "resume", "nightly");
        terminal.expect(5, "job ", "jobs", "stop", "nightly");
    }

    @Test
    @RunsCommands({"check-in", "leave"})
    void anInstanceChecksInOnce() {
        terminal.expect(0, "job-1", "check-in", "billing", "job-1");
        terminal.expect(0, "job-1", "leave", "billing", "job-1");
    }

    @Test
    @RunsCommands("join")
    void anInstanceJoinsUntilCtrlC() throws Exception {
        terminal.expectUntil("PRIMARY", "PRIMARY +epoch=\\d+ .* left", "join", "joined", "job-2");
    }

    @Test
    @RunsCommands("run")
    void aProgramRunsUntilCtrlC() throws Exception {
        List<String> program = List.of("--", "sh", "-c", "echo program runs; exec sleep 600");

        terminal.expectUntil(
                "program runs",
                "program runs",
                with(
                        program,
                        "run",
                        "--pool",
                        "program",
                        "--id",
                        "job-3",
                        "--state-dir",
                        cluster.state().toString()));
    }

    @Test
    @RunsCommands("cron")
    void aCrontabRunsUntilCtrlC() throws Exception {
        String file = Files.writeString(cluster.file("ticks"), "# name: tick\n* * * * * * echo job runs\n")
                .toString();

        terminal.expectUntil(
                "tick: job runs",
                "tick: job runs",
                "cron",
                "--seconds",
                "--id=a",
                "--state-dir=" + cluster.state(),
                file);
    }

    @Test
    @RunsCommands("pool delete")
    void aPoolIsDeletedAfterItsNameIsTyped() throws Exception {
        startPool("obsolete");
        List<Typed> confirmed = List.of(new Typed("to continue:", "obsolete\n"));

        TerminalResult seen = cli.runTyping(confirmed, COLUMNS, "pool", "delete", "obsolete", "--timeout", "30s");

        terminal.check(seen, 0, "obsolete", "pool", "delete", "obsolete");
        terminal.expect(0, "obsolete", "pools");
    }

    /** Creates a pool with the primary app-a and the standby app-b, and returns its epoch. */
    private long startPool(String pool) {
        terminal.expect(0, pool, "pool", "set", pool, "--check-in-interval", "20s", "--lease-ttl", "2m");
        long epoch = await("a primary of " + pool)
                .until(join(pool, "app-a")::fencingToken, OptionalLong::isPresent)
                .orElseThrow();
        await("a standby of " + pool).until(join(pool, "app-b")::isRegistered);
        return epoch;
    }

    private Membership join(String pool, String instance) {
        return join(Member.of(pool, instance).address("10.0.0.1:8080").label("zone", pool));
    }

    private Membership join(Member member) {
        Coordinator client = Coordinator.connect(cluster.nodes().endpoints());
        clients.add(client);
        return client.join(member);
    }
}
