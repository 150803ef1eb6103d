package dev.coordinator.system.compatibility;

import static dev.coordinator.system.compatibility.WorkRule.DUE_RUN_IS_DONE_OR_REPORTED;
import static dev.coordinator.system.compatibility.WorkRule.ERROR_TEXT_STAYS_ON_THE_HOST;
import static dev.coordinator.system.compatibility.WorkRule.FAILED_WORK_FAILS_ITS_TERM;
import static dev.coordinator.system.compatibility.WorkRule.FAILING_JOB_GIVES_WAY;
import static dev.coordinator.system.compatibility.WorkRule.INTERRUPTED_JOB_IS_UNFINISHED;
import static dev.coordinator.system.compatibility.WorkRule.PLANNED_MOVE_WAITS;
import static dev.coordinator.system.compatibility.WorkRule.RUNNING_WORK_KEEPS_THE_LEASE;
import static dev.coordinator.system.compatibility.WorkTrials.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** Trials for each program whose scheduled job follows the orders in {@code src/test/programs/README.md}. */
record JobTrials(String job) {

    /** @param beginning returns when the move has begun */
    WorkTrial move(String kind, WorkTrial.Script beginning, String... arguments) {
        return WorkTrial.of(
                kind + " waits for the running job",
                stage -> {
                    stage.startAsPrimary(arguments);
                    beginning.run(stage);
                    stage.assertRivalWaits();
                    stage.tell("finish");
                    stage.awaitRival();
                    assertThat(stage.events()).containsExactly("began", "finished");
                    assertThat(lastResult(stage)).isEqualTo("JOB_RESULT_OK");
                },
                PLANNED_MOVE_WAITS,
                RUNNING_WORK_KEEPS_THE_LEASE);
    }

    WorkTrial cancelledMove() {
        return WorkTrial.of(
                "a move that takes too long is cancelled and names the job, and the schedule continues",
                this::cancelMove,
                PLANNED_MOVE_WAITS);
    }

    /** @param operation of the pool, which interrupts the job when it gets this request */
    WorkTrial interruption(String cause, String operation, String request) {
        return WorkTrial.of(
                cause + ": the run is interrupted, although it ends without an error",
                stage -> {
                    stage.startAsPrimary();
                    stage.send("POST", operation, request);
                    stage.awaitEvent("interrupted");
                    stage.awaitRival();
                    assertThat(lastResult(stage)).isEqualTo("JOB_RESULT_INTERRUPTED");
                    assertThat(stage.output()).doesNotContain(" to finish.");
                },
                INTERRUPTED_JOB_IS_UNFINISHED);
    }

    /** @param error what the cluster learns of the program's error */
    WorkTrial failedRuns(String error) {
        return WorkTrial.of(
                "two failed runs in a row cost no lease, and the third moves it as planned",
                stage -> failRuns(stage, error),
                FAILED_WORK_FAILS_ITS_TERM,
                FAILING_JOB_GIVES_WAY,
                ERROR_TEXT_STAYS_ON_THE_HOST);
    }

    WorkTrial missedRun() {
        return WorkTrial.of(
                "the run that an earlier primary has left is made up", this::leaveRun, DUE_RUN_IS_DONE_OR_REPORTED);
    }

    private void cancelMove(WorkStage stage) throws Exception {
        stage.startAsPrimary();
        stage.send("PATCH", "/settings", "{\"drainTimeoutMs\": \"5000\"}");

        stage.beginSwitchover();

        await("the end of the move").until(() -> stage.history().toString().contains("DRAIN_CALLED_OFF"));
        assertThat(stage.history().toString()).contains("its job " + job + " is still running");
        stage.assertRivalWaits();
        stage.tell("finish");
        await("a later run").until(() -> Collections.frequency(stage.events(), "finished") > 1);
        assertThat(stage.rivalIsPrimary()).isFalse();
        assertThat(stage.events()).doesNotContain("interrupted");
    }

    private void failRuns(WorkStage stage, String error) throws Exception {
        stage.startAsPrimary();
        for (String order : List.of("fail-once", "fail-once", "finish-once", "fail-once", "fail-once")) {
            int runs = Collections.frequency(stage.events(), "began");
            stage.tell(order);
            await("the next run").until(() -> Collections.frequency(stage.events(), "began") > runs);
        }
        stage.assertRivalWaits();
        assertThat(stage.history().toString()).doesNotContain("CHANGE_KIND_DRAINING");

        stage.tell("fail");

        stage.awaitRival();
        assertThat(stage.grantToRival().get("planned").getAsBoolean()).isTrue();
        assertThat(stage.output()).contains(PASSWORD);
        assertThat(stage.published())
                .containsPattern("job %s keeps failing \\([\\w.*]*%s\\)".formatted(job, error))
                .doesNotContain(PASSWORD);
    }

    /** The record says that the job was due a minute ago. */
    private void leaveRun(WorkStage stage) throws Exception {
        stage.awaitRival(); // It creates the pool.
        stage.send("POST", "/instances/rival:leave", "{}");
        long due = Instant.now().getEpochSecond() - 60;
        stage.send("POST", ":updateCheckpoints", JobRecords.update(job, due));

        stage.start("rarely");

        stage.awaitEvent("began");
    }

    private String lastResult(WorkStage stage) throws Exception {
        return stage.send("GET", "/jobs/" + job, "")
                .getAsJsonObject("job")
                .get("result")
                .getAsString();
    }
}
