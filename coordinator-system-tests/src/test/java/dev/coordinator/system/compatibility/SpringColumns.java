package dev.coordinator.system.compatibility;

import static dev.coordinator.system.compatibility.WorkRule.CALLER_LEARNS_OF_A_SKIP;
import static dev.coordinator.system.compatibility.WorkRule.DUE_RUN_IS_DONE_OR_REPORTED;
import static dev.coordinator.system.compatibility.WorkRule.ERROR_TEXT_STAYS_ON_THE_HOST;
import static dev.coordinator.system.compatibility.WorkRule.FAILED_WORK_FAILS_ITS_TERM;
import static dev.coordinator.system.compatibility.WorkRule.FAILING_JOB_GIVES_WAY;
import static dev.coordinator.system.compatibility.WorkRule.INTERRUPTED_JOB_IS_UNFINISHED;
import static dev.coordinator.system.compatibility.WorkRule.KNOWN_HARM_IS_REFUSED;
import static dev.coordinator.system.compatibility.WorkRule.RUNNING_WORK_KEEPS_THE_LEASE;
import static dev.coordinator.system.compatibility.WorkTrials.CANCELLED_HANDOVER;
import static dev.coordinator.system.compatibility.WorkTrials.FAILED_JOB;
import static dev.coordinator.system.compatibility.WorkTrials.FAILED_STOP;
import static dev.coordinator.system.compatibility.WorkTrials.HANDOVER;
import static dev.coordinator.system.compatibility.WorkTrials.PASSWORD;
import static dev.coordinator.system.compatibility.WorkTrials.failedWork;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Columns of the contract for the Spring starter. Most trials count as slow for its start. */
final class SpringColumns {

    private static final String TICK = "its caller is the scheduler";

    private static final WorkTrial SHUTDOWN = WorkTrial.of(
                    "a shutdown lets the run finish, and the lease moves then",
                    SpringColumns::shutdown,
                    RUNNING_WORK_KEEPS_THE_LEASE)
            .slow();

    private static final WorkTrial INTERRUPTED_RUN = WorkTrial.of(
                    "the transaction of an interrupted run doesn't commit",
                    SpringColumns::interruptedRun,
                    INTERRUPTED_JOB_IS_UNFINISHED)
            .slow();

    private static final WorkTrial FAILING_JOB = WorkTrial.of(
                    "the lease moves as planned if the runs keep failing",
                    SpringColumns::failingJob,
                    FAILED_WORK_FAILS_ITS_TERM,
                    FAILING_JOB_GIVES_WAY,
                    ERROR_TEXT_STAYS_ON_THE_HOST)
            .slow();

    static final List<WorkColumn> ALL = List.of(
            work("Spring: PrimaryLifecycle", "bean")
                    .with(HANDOVER.slow(), FAILED_STOP)
                    .exempt(KNOWN_HARM_IS_REFUSED, "the starter can't see what a bean starts"),
            work("Spring: listeners, with an executor", "events")
                    .with(HANDOVER, FAILED_STOP.slow(), refusal("async-listener", "Remove @Async")),
            method("Spring: call", "call")
                    .with(HANDOVER, CANCELLED_HANDOVER, FAILED_JOB.slow())
                    .with(WorkTrial.of("a standby throws", SpringColumns::rejectedCall, CALLER_LEARNS_OF_A_SKIP))
                    .exempt(FAILING_JOB_GIVES_WAY, "a call has no schedule")
                    .exempt(DUE_RUN_IS_DONE_OR_REPORTED, "a call has no schedule"),
            method("Spring: fixedDelay", "periodic")
                    .with(HANDOVER.slow(), FAILING_JOB)
                    .with(WorkTrial.of(
                                    "a new job runs as soon as the standby is primary",
                                    SpringColumns::skippedRun,
                                    DUE_RUN_IS_DONE_OR_REPORTED)
                            .slow())
                    .exempt(CALLER_LEARNS_OF_A_SKIP, TICK),
            method("Spring: cron", "cron")
                    .with(HANDOVER.slow(), FAILING_JOB)
                    .with(WorkTrial.of(
                                    "the run that an earlier primary has left is made up",
                                    SpringColumns::missedRun,
                                    DUE_RUN_IS_DONE_OR_REPORTED)
                            .slow())
                    .exempt(CALLER_LEARNS_OF_A_SKIP, TICK));

    private record Billing() implements WorkColumn.Program {

        @Override
        public Launcher build(Path folder) throws IOException, InterruptedException {
            Path starter = BuildFiles.ROOT.resolve(Library.STARTER.artifact).resolve("target");
            String libraries =
                    Files.readString(starter.resolve("application.classpath")).strip();
            List<Path> classPath = Stream.concat(
                            Stream.of(starter.resolve("classes")),
                            Stream.of(libraries.split(File.pathSeparator)).map(Path::of))
                    .toList();
            return ProgramLanguage.SPRING.build("work/Billing", classPath, folder);
        }

        @Override
        public boolean usesHttp() {
            return false;
        }
    }

    private SpringColumns() {}

    private static WorkColumn work(String title, String way) {
        return WorkColumn.of(title, new Billing(), way)
                .with(failedWork("IllegalStateException").slow())
                .exempt(FAILING_JOB_GIVES_WAY, "work that fails ends its term at once")
                .exempt(INTERRUPTED_JOB_IS_UNFINISHED, "it is no job")
                .exempt(DUE_RUN_IS_DONE_OR_REPORTED, "it has no schedule")
                .exempt(CALLER_LEARNS_OF_A_SKIP, "it has no caller");
    }

    private static WorkColumn method(String title, String way) {
        return WorkColumn.of(title, new Billing(), way)
                .with(SHUTDOWN, INTERRUPTED_RUN, refusal("self-call", "calls it on this"));
    }

    private static WorkTrial refusal(String fault, String message) {
        return WorkTrial.of(
                        "the start is refused: " + fault,
                        stage -> {
                            stage.start(fault);
                            stage.awaitOutput(message);
                            assertThat(stage.events()).doesNotContain("began");
                        },
                        KNOWN_HARM_IS_REFUSED)
                .slow();
    }

    private static void shutdown(WorkStage stage) throws Exception {
        stage.startAsPrimary();
        stage.tell("close");
        stage.awaitEvent("asked");
        stage.assertRivalWaits();
        stage.tell("finish");
        stage.awaitRival();
        assertThat(stage.events()).contains("finished", "committed").doesNotContain("interrupted");
    }

    private static void interruptedRun(WorkStage stage) throws Exception {
        stage.start("limited");
        stage.awaitEvent("rolled back");
        assertThat(stage.events()).contains("interrupted").doesNotContain("committed");
    }

    private static void failingJob(WorkStage stage) throws Exception {
        stage.startAsPrimary();
        stage.tell("fail");
        await("three failed runs")
                .until(() ->
                        stage.events().stream().filter("rolled back"::equals).count() >= 3);
        stage.awaitRival();
        assertThat(stage.grantToRival().get("planned").getAsBoolean()).isTrue();
        assertThat(stage.output()).contains(PASSWORD);
        assertThat(stage.published()).contains("::send").doesNotContain(PASSWORD);
    }

    private static void rejectedCall(WorkStage stage) throws Exception {
        stage.awaitRival();
        stage.start();
        stage.awaitEvent("caller skipped");
        assertThat(stage.events()).doesNotContain("began");
    }

    private static void skippedRun(WorkStage stage) throws Exception {
        stage.awaitRival();
        stage.start("rarely");
        stage.awaitEvent("started");
        assertThat(stage.events()).doesNotContain("began");
        stage.send("POST", "/instances/rival:leave", "{}");
        stage.awaitEvent("began");
    }

    /** The record says that the job was due a minute ago. */
    private static void missedRun(WorkStage stage) throws Exception {
        stage.awaitRival(); // It creates the pool.
        stage.send("POST", "/instances/rival:leave", "{}");
        long due = Instant.now().getEpochSecond() - 60;
        stage.send("POST", ":updateCheckpoints", "{\"values\": {\"job/Cron::send\": \"{\\\"next\\\":" + due + "}\"}}");
        stage.start("rarely");
        stage.awaitEvent("began");
    }
}
