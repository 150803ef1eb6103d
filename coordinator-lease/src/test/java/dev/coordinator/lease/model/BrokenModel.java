package dev.coordinator.lease.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks of the model itself: without any one rule the expected guarantee is violated, and the events that the guarantees
 * are about do happen. Run them after a change of the model, with {@code -Plong -Drun=model}.
 */
@Tag("model")
final class BrokenModel {

    @TempDir
    static Path folder;

    private static ModelRuns modelRuns;

    @BeforeAll
    static void begin() {
        modelRuns = new ModelRuns(new Tlc(true, "1g", 1, Duration.ofMinutes(10)), folder);
        Stream.concat(withoutARule(), witnesses()).forEach(modelRuns::begin);
    }

    @AfterAll
    static void end() throws InterruptedException {
        modelRuns.end();
    }

    static Stream<ModelCheck> withoutARule() {
        return Stream.of(
                ModelCheck.without("CountFromSend", "leader", "S1").with("MaxFlight", "1"),
                ModelCheck.without("SafetyMargin", "leader", "S1").with("MaxFlight", "1"),
                ModelCheck.without("SafetyMargin", "fast", "S1"),
                ModelCheck.without("NotBeforeDeadline", "leader", "S5"),
                ModelCheck.without("NotBeforeDeadline", "leader", "S1"),
                ModelCheck.without("NeverShorten", "operator", "S5"),
                ModelCheck.without("TimestampAfterReceipt", "leader", "S1").with("MaxFlight", "1"),
                ModelCheck.without("BaseAndMarkTogether", "leader", "S1").with("MaxFlight", "1"),
                ModelCheck.without("CountFromLastEntry", "leader", "S1").with("MaxFlight", "1"),
                ModelCheck.without("CountFromLastEntry", "leader", "S6").with("MaxFlight", "1"),
                ModelCheck.without("CountOnce", "leader", "S1").with("MaxFlight", "1"),
                ModelCheck.without("NoCatchUp", "leader", "S1").with("MaxFlight", "1"),
                ModelCheck.without("UnansweredCounts", "leader", "S5"),
                ModelCheck.without("UnansweredCounts", "leader", "S1"),
                ModelCheck.without("LowerSeqIsStale", "leader", "S5"),
                ModelCheck.without("LowerSeqIsStale", "handover", "S1")
                        .with("MaxFlight", "2")
                        .with("Features", "{\"release\"}"),
                ModelCheck.without("EqualSeqIsStale", "leader", "S5"),
                ModelCheck.without("StaleGetsNothing", "handover", "S1")
                        .with("MaxFlight", "2")
                        .with("MaxDelay", "1")
                        .with("Features", "{\"drain\"}"),
                ModelCheck.without("HoldingNothingIsBinding", "handover", "S1")
                        .with("MaxFlight", "2")
                        .with("Features", "{\"release\"}"),
                ModelCheck.without("DrainFirst", "handover", "S1"),
                ModelCheck.without("DrainFirst", "handover", "S5"),
                ModelCheck.without("DrainShortensValidity", "handover", "S1"),
                ModelCheck.without("NewGrantNewEpoch", "leader", "S2"),
                ModelCheck.without("EpochsOutliveDeletion", "operator", "S2"),
                ModelCheck.without("EpochsOutliveRestore", "operator", "S2"),
                ModelCheck.without("Tombstone", "operator", "S1"),
                ModelCheck.without("Tombstone", "operator", "S5"),
                ModelCheck.without("QuietAfterRestore", "operator", "S1"),
                ModelCheck.without("WaitForDefaultTtl", "operator", "S1"),
                ModelCheck.without("CapNeverRises", "operator", "S5"),
                ModelCheck.without("NudgeIsNoGrant", "stable", "S3"),
                ModelCheck.without("NudgeIsNoGrant", "stable", "S1"),
                ModelCheck.without("DesignatedHoldsNothing", "handover", "S3"),
                ModelCheck.without("InheritNothing", "restart", "S1"),
                ModelCheck.without("InheritNothing", "restart", "S5"),
                ModelCheck.without("TrueSupersedes", "restart", "S1"),
                ModelCheck.without("ProveAlive", "stable-restart", "S7"),
                ModelCheck.without("Replacement", "stable", "S7").with("MaxDelay", "0"),
                ModelCheck.without("ReplaceDesignated", "stable", "S7").with("MaxDelay", "0"),
                ModelCheck.without("ChooseFresh", "stable", "S7").with("MaxDelay", "0"),
                ModelCheck.without("ReplaceDesignated", "stable-leader", "S7").with("MaxDelay", "0"),
                ModelCheck.without("ReplaceDesignated", "stable-handover", "S7"),
                ModelCheck.without("ReplaceDesignated", "stable-operator", "S7"),
                ModelCheck.without("LateStopEndsNothing", "reload", "S1").with("MaxFlight", "2"),
                ModelCheck.without("LateStopEndsNothing", "reload", "S5").with("MaxFlight", "2"),
                ModelCheck.without("OnlyHolderWrites", "handover", "S9")
                        .with("MaxFlight", "2")
                        .with("Features", "{\"release\", \"checkpoints\"}"),
                ModelCheck.without("SentUntilReported", "reload", "S9"),
                ModelCheck.without("NoUnsafeNow", "handover", "S1"),
                ModelCheck.without("NoUnsafeNow", "handover", "S5"));
    }

    @ParameterizedTest
    @MethodSource("withoutARule")
    void withoutARuleItsGuaranteeIsViolated(ModelCheck modelCheck) throws Exception {
        ModelResult modelResult = modelRuns.of(modelCheck);

        assertThat(modelResult.violated()).isEqualTo(modelCheck.property());
        assertThat(modelResult.steps()).isPositive();
    }

    static Stream<ModelCheck> witnesses() {
        return Stream.of(
                ModelCheck.witness("NoHandover", "handover"),
                ModelCheck.witness("NoCancelledDrain", "handover"),
                ModelCheck.witness("NoForgottenTime", "leader"),
                ModelCheck.witness("NoCountedElection", "leader"),
                ModelCheck.witness("NoExpiry", "leader"),
                ModelCheck.witness("NoStaleCheckIn", "leader"),
                ModelCheck.witness("NoSupersededGrant", "restart"),
                ModelCheck.witness("NoRivalProcess", "restart"),
                ModelCheck.witness("NoReload", "reload"),
                ModelCheck.witness("NoDeletedLease", "operator"),
                ModelCheck.witness("NoWaitForDeadDesignated", "stable").with("MaxDelay", "0"));
    }

    /** A model in which none of these events can happen would satisfy any guarantee. */
    @ParameterizedTest
    @MethodSource("witnesses")
    void eventsOfTheGuaranteesDoHappen(ModelCheck modelCheck) throws Exception {
        assertThat(modelRuns.of(modelCheck).violated()).isEqualTo(modelCheck.property());
    }
}
