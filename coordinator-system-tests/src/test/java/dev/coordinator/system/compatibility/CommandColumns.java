package dev.coordinator.system.compatibility;

import static dev.coordinator.system.compatibility.WorkRule.CALLER_LEARNS_OF_A_SKIP;
import static dev.coordinator.system.compatibility.WorkRule.DUE_RUN_IS_DONE_OR_REPORTED;
import static dev.coordinator.system.compatibility.WorkRule.FAILING_JOB_GIVES_WAY;
import static dev.coordinator.system.compatibility.WorkRule.INTERRUPTED_JOB_IS_UNFINISHED;
import static dev.coordinator.system.compatibility.WorkRule.KNOWN_HARM_IS_REFUSED;
import static dev.coordinator.system.compatibility.WorkRule.RUNNING_WORK_KEEPS_THE_LEASE;
import static dev.coordinator.system.compatibility.WorkTrials.HANDOVER;
import static dev.coordinator.system.compatibility.WorkTrials.failedWork;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Columns of the contract for {@code coordctl run} and {@code coordctl cron}. */
final class CommandColumns {

    private static final JobTrials BACKUP = new JobTrials("backup");

    private static final WorkTrial REFUSED_CLIENT =
            WorkTrial.of("docker is refused until it is declared", CommandColumns::client, KNOWN_HARM_IS_REFUSED);

    static final List<WorkColumn> ALL = List.of(
            WorkColumn.of("coordctl run", new Backup(), "program")
                    .with(failedWork("exited with 3"), HANDOVER, REFUSED_CLIENT)
                    .with(WorkTrial.of(
                            "a daemon keeps the lease until it has stopped",
                            CommandColumns::daemon,
                            RUNNING_WORK_KEEPS_THE_LEASE))
                    .exempt(FAILING_JOB_GIVES_WAY, "a program that ends gives the lease up")
                    .exempt(INTERRUPTED_JOB_IS_UNFINISHED, "it is no job")
                    .exempt(DUE_RUN_IS_DONE_OR_REPORTED, "it has no schedule")
                    .exempt(CALLER_LEARNS_OF_A_SKIP, "it has no caller"),
            job("coordctl run --schedule", new Backup(), "schedule").with(REFUSED_CLIENT),
            job("coordctl cron", new Backup(), "cron")
                    .with(WorkTrial.of(
                            "the check refuses a line that the usual crons run differently",
                            stage -> {
                                stage.start("backslashes");
                                stage.awaitOutput("two backslashes");
                            },
                            KNOWN_HARM_IS_REFUSED)));

    private record Backup() implements WorkColumn.Program {

        @Override
        public Launcher build(Path folder) {
            Path script = BuildFiles.ROOT.resolve("coordinator-system-tests/src/test/programs/work/backup");
            return new Launcher(
                    List.of("bash", script.toString()),
                    Map.of(
                            "COORDCTL",
                            BuildFiles.ROOT.resolve("deploy/bin/coordctl").toString()));
        }

        @Override
        public boolean usesHttp() {
            return false;
        }
    }

    private CommandColumns() {}

    private static WorkColumn job(String title, Backup program, String way) {
        return WorkColumn.of(title, program, way)
                .with(move("a switchover", WorkStage::beginSwitchover), move("a signal", stage -> stage.tell("close")))
                .with(move("a failback", CommandColumns::failBack).slow())
                .with(move("a cordon", CommandColumns::cordonForMoreThanOneLease, "short-lease")
                        .slow())
                .with(BACKUP.cancelledMove())
                .with(BACKUP.interruption("an operator insists", ":switchOver", "{\"interruptJobs\": true}"))
                .with(BACKUP.interruption("a failover", ":failOver", "{}").slow())
                .with(BACKUP.failedRuns("exit status 3"), BACKUP.missedRun())
                .exempt(CALLER_LEARNS_OF_A_SKIP, "its caller is the schedule");
    }

    private static WorkTrial move(String kind, WorkTrial.Script beginning, String... arguments) {
        WorkTrial.Script announced = stage -> {
            beginning.run(stage);
            stage.awaitOutput(" to finish.");
        };
        return BACKUP.move(kind, announced, arguments);
    }

    /** The program has a lower priority than the rival. */
    private static void failBack(WorkStage stage) throws Exception {
        stage.send("PATCH", "/settings", "{\"failback\": true, \"holdDownMs\": \"1000\"}");
        await("the failback")
                .until(() -> !stage.rivalIsPrimary() && stage.output().contains(" to finish."));
    }

    private static void cordonForMoreThanOneLease(WorkStage stage) throws Exception {
        stage.send("POST", "/instances/a:cordon", "{}");
        Instant afterLease = Instant.now().plusSeconds(20);
        await("the end of one lease").until(() -> Instant.now().isAfter(afterLease));
    }

    private static void daemon(WorkStage stage) throws Exception {
        stage.startAsPrimary("daemon");

        stage.tell("detach");

        stage.awaitEvent("asked");
        stage.assertRivalWaits();
        stage.tell("finish");
        stage.awaitRival();
        stage.awaitOutput("declare --daemons=keep");
    }

    private static void client(WorkStage stage) throws Exception {
        stage.start("docker");
        stage.awaitOutput("--accept delegated-work");
        assertThat(stage.output()).contains("coordctl install");
        assertThat(stage.events()).isEmpty();

        stage.start("docker", "--accept", "delegated-work");

        stage.awaitEvent("began");
    }
}
