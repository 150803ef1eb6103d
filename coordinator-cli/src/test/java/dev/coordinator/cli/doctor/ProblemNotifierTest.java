package dev.coordinator.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterators;
import dev.coordinator.cli.doctor.DoctorReport.CheckFinding;
import dev.coordinator.cli.doctor.ProblemNotifier.Diagnosis;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProblemNotifierTest {

    private static final Diagnosis WELL = of(Finding.warning("n1", "is slow", ""));
    private static final Diagnosis DEAD = of(Finding.problem("n3", "is silent for 1m", ""));

    @TempDir
    Path folder;

    private final ManualTime time = new ManualTime().skippingSleeps();
    private final List<String> sent = new ArrayList<>();
    private ProblemNotifier.ReportDelivery delivery =
            report -> sent.add(report.onlyProblems().summary());

    @Test
    void aProblemAndItsEndAreEachDeliveredOnce() throws Exception {
        for (Diagnosis each : List.of(WELL, DEAD, of(Finding.problem("n3", "is silent for 3m", "")), WELL, WELL)) {
            run(each);
        }

        assertThat(sent).containsExactly("1 problem.", "No problems found.");
    }

    @Test
    void aStandingPartDoesNotHideTheNext() throws Exception {
        run(ofPool("part-down", Finding.problem("pool shop", "exporter is unhealthy", ""), 1));
        run(ofPool("part-down", Finding.problem("pool shop", "exporter keeps crashing", ""), 1));
        assertThat(sent).hasSize(1);

        run(ofPool("part-down", Finding.problem("pool shop", "exporter keeps crashing; web has exited", ""), 2));

        assertThat(sent).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"standby-lost", "hosts-stopped", "gave-way"})
    void aMissingHostIsDeliveredAlthoughItIsOnlyAWarning(String check) throws Exception {
        Diagnosis lost = ofPool(check, Finding.warning("pool shop", "h2 has not checked in", ""), 0);

        run(lost);
        run(WELL);

        assertThat(sent).containsExactly("1 problem.", "No problems found.");
        assertThat(lost.report().hasProblem()).isFalse();
    }

    private static Diagnosis ofPool(String check, Finding finding, int parts) {
        return new Diagnosis(new DoctorReport(List.of(new DoctorReport.CheckFinding(check, finding, parts))), true);
    }

    @Test
    void aLostQuorumIsAChange() throws Exception {
        run(DEAD);
        run(new Diagnosis(DEAD.report(), false));

        assertThat(sent).hasSize(2);
    }

    @Test
    void aProblemOfOneLookIsNotDelivered() throws Exception {
        run(DEAD, WELL, WELL);

        assertThat(sent).isEmpty();
    }

    @Test
    void problemsThatKeepChangingAreDelivered() throws Exception {
        run(DEAD, of(Finding.problem("n2", "is silent", "")));

        assertThat(sent).hasSize(1);
    }

    @Test
    void aCommandThatHasFailedGetsTheProblemsAgain() throws Exception {
        delivery = new ShellDelivery("exit 3", time);
        assertThatThrownBy(() -> run(DEAD)).hasMessageEndingWith("exited with 3");

        Path mail = folder.resolve("mail");
        delivery = new ShellDelivery("{ echo $COORDINATOR_PROBLEMS/$COORDINATOR_SUMMARY; cat; } >'" + mail + "'", time);
        run(DEAD);

        assertThat(mail).content().startsWith("1/1 problem.").contains("n3: is silent");
    }

    @Test
    void aStateThatCannotBeWrittenPreventsNoDelivery() {
        ProblemNotifier notifier = new ProblemNotifier(folder.resolve("missing/state"), delivery, time);

        assertThatThrownBy(() -> notifier.run(() -> DEAD)).isInstanceOf(IOException.class);

        assertThat(sent).hasSize(1);
    }

    private void run(Diagnosis... looks) throws Exception {
        new ProblemNotifier(folder.resolve("state"), delivery, time).run(Iterators.cycle(looks)::next);
    }

    private static Diagnosis of(Finding finding) {
        return new Diagnosis(new DoctorReport(List.of(new CheckFinding("reachability", finding))), true);
    }
}
