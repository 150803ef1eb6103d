package dev.coordinator.system.compatibility;

import static dev.coordinator.system.compatibility.WorkRule.CALLER_LEARNS_OF_A_SKIP;
import static dev.coordinator.system.compatibility.WorkRule.DUE_RUN_IS_DONE_OR_REPORTED;
import static dev.coordinator.system.compatibility.WorkRule.FAILING_JOB_GIVES_WAY;
import static dev.coordinator.system.compatibility.WorkRule.INTERRUPTED_JOB_IS_UNFINISHED;
import static dev.coordinator.system.compatibility.WorkRule.KNOWN_HARM_IS_REFUSED;
import static dev.coordinator.system.compatibility.WorkTrials.CANCELLED_HANDOVER;
import static dev.coordinator.system.compatibility.WorkTrials.FAILED_JOB;
import static dev.coordinator.system.compatibility.WorkTrials.FAILED_STOP;
import static dev.coordinator.system.compatibility.WorkTrials.HANDOVER;
import static dev.coordinator.system.compatibility.WorkTrials.INTERRUPTED_JOB;
import static dev.coordinator.system.compatibility.WorkTrials.SKIPPED_CALL;
import static dev.coordinator.system.compatibility.WorkTrials.failedWork;

import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Columns of the contract for the libraries of Java, Python, Node.js and Go. */
final class LibraryColumns {

    private static final Source JAVA = new Source(ProgramLanguage.JAVA, "work/Invoices");
    private static final Source PYTHON = new Source(ProgramLanguage.PYTHON, "work/invoices.py");
    private static final Source NODE = new Source(ProgramLanguage.NODE, "work/invoices.cjs");
    private static final Source GO = new Source(ProgramLanguage.GO, "work/invoices.go");

    private static final String NO_INTERRUPT = "the client interrupts nothing; it only asks the job to stop";

    static final List<WorkColumn> ALL = List.of(
            work("Java: PrimaryListener", JAVA, "listener").with(failedWork("IllegalStateException"), FAILED_STOP),
            work("Java: whilePrimary", JAVA, "task").with(failedWork("IllegalStateException")),
            work("Java: whilePrimaryThenHandOver", JAVA, "task-then-hand-over")
                    .with(failedWork("IllegalStateException")),
            job("Java: runIfPrimary", JAVA, "job").with(INTERRUPTED_JOB),
            job("Java: startIfPrimary", JAVA, "future").exempt(INTERRUPTED_JOB_IS_UNFINISHED, NO_INTERRUPT),
            work("Python: loop", PYTHON, "loop").with(failedWork("OSError")),
            work("Python: block after the loop", PYTHON, "lock").with(failedWork("OSError")),
            work("Python: start", PYTHON, "start").with(failedWork("OSError")),
            work("Python: run, with to_thread", PYTHON, "run").with(failedWork("OSError")),
            job("Python: primary_only", PYTHON, "job").exempt(INTERRUPTED_JOB_IS_UNFINISHED, NO_INTERRUPT),
            job("Python: primary_only coroutine, with an executor", PYTHON, "coroutine")
                    .with(INTERRUPTED_JOB),
            work("Node.js: run", NODE, "run").with(failedWork("RangeError")),
            job("Node.js: primaryOnly", NODE, "job").exempt(INTERRUPTED_JOB_IS_UNFINISHED, NO_INTERRUPT),
            work("Go: Run", GO, "run").with(failedWork("errors.errorString")),
            job("Go: PrimaryOnly", GO, "job").exempt(INTERRUPTED_JOB_IS_UNFINISHED, NO_INTERRUPT));

    private record Source(ProgramLanguage language, String file) implements WorkColumn.Program {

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
                .exempt(FAILING_JOB_GIVES_WAY, "work that fails ends its term at once")
                .exempt(INTERRUPTED_JOB_IS_UNFINISHED, "it is no job")
                .exempt(DUE_RUN_IS_DONE_OR_REPORTED, "it has no schedule")
                .exempt(CALLER_LEARNS_OF_A_SKIP, "it has no caller");
    }

    private static WorkColumn job(String title, Source source, String way) {
        return library(title, source, way)
                .with(FAILED_JOB, SKIPPED_CALL, CANCELLED_HANDOVER)
                .exempt(FAILING_JOB_GIVES_WAY, "the client doesn't know the schedule of a wrapped call");
    }

    private static WorkColumn library(String title, Source source, String way) {
        return WorkColumn.of(title, source, way)
                .with(HANDOVER)
                .exempt(
                        KNOWN_HARM_IS_REFUSED,
                        "a library installs nothing, and can't see what the work starts or stores");
    }
}
