package dev.coordinator.system.compatibility;

import static dev.coordinator.system.compatibility.WorkRule.ERROR_TEXT_STAYS_ON_THE_HOST;
import static dev.coordinator.system.compatibility.WorkRule.FAILED_WORK_FAILS_ITS_TERM;
import static dev.coordinator.system.compatibility.WorkRule.PLANNED_MOVE_WAITS;
import static dev.coordinator.system.compatibility.WorkRule.RUNNING_WORK_KEEPS_THE_LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Trials for each program that follows the orders in {@code src/test/programs/README.md}. */
final class WorkTrials {

    /** In the message of each error of a program. */
    static final String PASSWORD = "Tr0ub4dor";

    static final WorkTrial FAILED_JOB = WorkTrial.of(
            "a failed run costs no lease, and its error stays on the host",
            WorkTrials::failedJob,
            FAILED_WORK_FAILS_ITS_TERM,
            ERROR_TEXT_STAYS_ON_THE_HOST);

    static final WorkTrial HANDOVER = WorkTrial.of(
            "the lease moves when the work has finished and no sooner, and the history calls that planned",
            WorkTrials::handover,
            PLANNED_MOVE_WAITS,
            RUNNING_WORK_KEEPS_THE_LEASE);

    static final WorkTrial CANCELLED_HANDOVER = WorkTrial.of(
                    "a move that takes too long interrupts nothing, names what it waits for, and is cancelled",
                    WorkTrials::cancelledHandover,
                    PLANNED_MOVE_WAITS)
            .slow();

    static final WorkTrial FAILED_STOP =
            WorkTrial.of("a stop that throws releases nothing", WorkTrials::failedStop, RUNNING_WORK_KEEPS_THE_LEASE);

    private WorkTrials() {}

    /** @param type that of the program's error, as the cluster names it */
    static WorkTrial failedWork(String type) {
        return WorkTrial.of(
                "a standby takes over from work that throws, and the history has only the type of the error",
                stage -> {
                    stage.startAsPrimary();
                    stage.tell("fail");
                    stage.awaitRival();
                    assertThat(stage.history())
                            .noneMatch(change -> change.get("planned").getAsBoolean());
                    assertThat(stage.history().toString()).contains(type);
                    assertErrorStaysOnHost(stage);
                },
                FAILED_WORK_FAILS_ITS_TERM,
                ERROR_TEXT_STAYS_ON_THE_HOST);
    }

    private static void failedJob(WorkStage stage) throws Exception {
        stage.startAsPrimary();
        stage.tell("fail");
        stage.awaitEvent("caller failed");
        stage.assertRivalWaits();
        assertErrorStaysOnHost(stage);
    }

    private static void handover(WorkStage stage) throws Exception {
        stage.startAsPrimary();
        stage.beginSwitchover();
        stage.awaitEvent("asked");
        stage.assertRivalWaits();
        stage.tell("finish");
        stage.awaitRival();
        assertThat(stage.events()).contains("finished").doesNotContain("interrupted");
        assertThat(stage.grantToRival().get("planned").getAsBoolean()).isTrue();
    }

    private static void cancelledHandover(WorkStage stage) throws Exception {
        stage.startAsPrimary();
        stage.send("PATCH", "/settings", "{\"drainTimeoutMs\": \"16000\"}");
        stage.beginSwitchover();
        stage.awaitOutput("has had to stop for 10 s, but waits for ");
        await("the end of the move").until(() -> stage.history().toString().contains("DRAIN_CALLED_OFF"));
        assertThat(stage.rivalIsPrimary()).isFalse();
        assertThat(stage.events()).doesNotContain("interrupted");
    }

    private static void failedStop(WorkStage stage) throws Exception {
        stage.startAsPrimary();
        stage.beginSwitchover();
        stage.awaitEvent("asked");
        stage.tell("fail");
        assertErrorStaysOnHost(stage);
        stage.assertRivalWaits();
        assertThat(stage.published()).doesNotContain(PASSWORD);
    }

    private static void assertErrorStaysOnHost(WorkStage stage) throws Exception {
        stage.awaitOutput(PASSWORD);
        assertThat(stage.published()).doesNotContain(PASSWORD);
    }
}
