package dev.coordinator.system.compatibility;

import static dev.coordinator.system.compatibility.WorkRule.CALLER_LEARNS_OF_A_SKIP;
import static dev.coordinator.system.compatibility.WorkRule.DUE_RUN_IS_DONE_OR_REPORTED;
import static dev.coordinator.system.compatibility.WorkRule.FAILING_JOB_GIVES_WAY;
import static dev.coordinator.system.compatibility.WorkRule.INTERRUPTED_JOB_IS_UNFINISHED;
import static dev.coordinator.system.compatibility.WorkRule.KNOWN_HARM_IS_REFUSED;
import static dev.coordinator.system.compatibility.WorkRule.RUNNING_WORK_KEEPS_THE_LEASE;
import static dev.coordinator.system.compatibility.WorkTrials.CANCELLED_HANDOVER;
import static dev.coordinator.system.compatibility.WorkTrials.FAILED_STOP;
import static dev.coordinator.system.compatibility.WorkTrials.HANDOVER;
import static dev.coordinator.system.compatibility.WorkTrials.PASSWORD;
import static dev.coordinator.system.compatibility.WorkTrials.failedWork;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Columns of the contract for the libraries of Java, Python, Node.js and Go. */
final class LibraryColumns {

    private static final Source JAVA = new Source(ProgramLanguage.JAVA, "work/Invoices", "IllegalStateException");
    private static final Source PYTHON = new Source(ProgramLanguage.PYTHON, "work/invoices.py", "OSError");
    private static final Source NODE = new Source(ProgramLanguage.NODE, "work/invoices.cjs", "RangeError");
    private static final Source GO = new Source(ProgramLanguage.GO, "work/invoices.go", "errors.errorString");

    private static final JobTrials INVOICES = new JobTrials("invoices");
    private static final String INTERRUPT_JOBS = "{\"interruptJobs\": true}";

    private static final WorkTrial ERROR_AFTER_INTERRUPT = WorkTrial.of(
                    "a job that throws after an interrupt releases nothing",
                    LibraryColumns::errorAfterInterrupt,
                    RUNNING_WORK_KEEPS_THE_LEASE)
            .slow();

    private static final WorkTrial LEFT_PROCESS = WorkTrial.of(
                    "the lease moves when the process that a job has left has ended, and no sooner",
                    LibraryColumns::leftProcess,
                    RUNNING_WORK_KEEPS_THE_LEASE)
            .slow();

    static final List<WorkColumn> ALL = List.of(
            work("Java: PrimaryListener", JAVA, "listener").with(FAILED_STOP),
            work("Java: whilePrimary", JAVA, "task").with(FAILED_STOP.slow(), CANCELLED_HANDOVER),
            work("Java: whilePrimaryThenHandOver", JAVA, "task-then-hand-over").with(FAILED_STOP.slow()),
            job("Java: schedule", JAVA, "job").with(LEFT_PROCESS),
            job("Java: schedule, with a future", JAVA, "future").slow(),
            work("Python: loop", PYTHON, "loop").with(FAILED_STOP.slow()),
            work("Python: block after the loop", PYTHON, "lock").with(FAILED_STOP.slow()),
            work("Python: start", PYTHON, "start").with(FAILED_STOP.slow(), CANCELLED_HANDOVER),
            work("Python: run, with to_thread", PYTHON, "run"),
            job("Python: schedule", PYTHON, "job").with(LEFT_PROCESS),
            job("Python: schedule a coroutine, with an executor", PYTHON, "coroutine")
                    .slow(),
            work("Node.js: run", NODE, "run").with(FAILED_STOP.slow(), CANCELLED_HANDOVER),
            job("Node.js: schedule", NODE, "job").with(LEFT_PROCESS),
            work("Go: Run", GO, "run").with(FAILED_STOP.slow(), CANCELLED_HANDOVER),
            job("Go: Schedule", GO, "job").with(LEFT_PROCESS));

    /** @param error the type of the program's error, as the cluster names it */
    private record Source(ProgramLanguage language, String file, String error) implements WorkColumn.Program {

        @Override
        public Launcher build(Path folder) throws IOException, InterruptedException {
            String artifact = Library.SHADED_CLIENT.artifact;
            Path jar = BuildFiles.ROOT.resolve("%s/target/%s-%s.jar".formatted(artifact, artifact, BuildFiles.VERSION));
            return language.build(file, List.of(jar), folder);
        }

        @Override
        public boolean usesHttp() {
            return language.usesHttp();
        }
    }

    private LibraryColumns() {}

    private static WorkColumn work(String title, Source source, String way) {
        return library(title, source, way)
                .with(HANDOVER, failedWork(source.error()))
                .exempt(FAILING_JOB_GIVES_WAY, "work that fails ends its term at once")
                .exempt(INTERRUPTED_JOB_IS_UNFINISHED, "it is no job")
                .exempt(DUE_RUN_IS_DONE_OR_REPORTED, "it has no schedule")
                .exempt(CALLER_LEARNS_OF_A_SKIP, "it has no caller");
    }

    private static WorkColumn job(String title, Source source, String way) {
        return library(title, source, way)
                .with(INVOICES.move("a switchover", LibraryColumns::beginMove))
                .with(INVOICES.move("TERM", WorkStage::terminate).slow())
                .with(INVOICES.cancelledMove().slow())
                .with(INVOICES.interruption("an operator insists", ":switchOver", INTERRUPT_JOBS))
                .with(INVOICES.failedRuns(source.error()), INVOICES.missedRun(), ERROR_AFTER_INTERRUPT)
                .exempt(CALLER_LEARNS_OF_A_SKIP, "its caller is the schedule");
    }

    private static WorkColumn library(String title, Source source, String way) {
        return WorkColumn.of(title, source, way)
                .exempt(
                        KNOWN_HARM_IS_REFUSED,
                        "a library installs nothing, and can't see what the work starts or stores");
    }

    private static void beginMove(WorkStage stage) throws IOException {
        stage.beginSwitchover();
        await("the begin of the move").until(() -> stage.history().toString().contains("CHANGE_KIND_DRAINING"));
    }

    private static void errorAfterInterrupt(WorkStage stage) throws Exception {
        stage.startAsPrimary("throws");
        stage.send("POST", ":switchOver", INTERRUPT_JOBS);
        stage.awaitEvent("interrupted");
        stage.assertRivalWaits();
        assertThat(stage.published()).doesNotContain(PASSWORD);
    }

    private static void leftProcess(WorkStage stage) throws Exception {
        stage.provide("child");
        stage.startAsPrimary("child");
        beginMove(stage);
        stage.assertRivalWaits();
        stage.tell("finish");
        stage.awaitRival();
        assertThat(stage.events()).contains("finished");
    }
}
