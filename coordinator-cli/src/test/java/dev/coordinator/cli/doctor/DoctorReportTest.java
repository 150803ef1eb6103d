package dev.coordinator.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.GoldenFiles;
import dev.coordinator.command.text.TextLayout;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DoctorReportTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final DoctorReport doctorReport = new DoctorReport(IntStream.range(0, 30)
            .mapToObj(number -> new DoctorReport.CheckFinding(
                    "primary",
                    Finding.problem("pool pool-" + number, "has no primary", "coordctl explain pool-" + number)))
            .toList());

    @Test
    void similarFindingsAreCountedAndJsonHasAll() {
        golden.check("doctor", doctorReport.lines(TextLayout.NONE));
        assertThat(doctorReport
                        .json()
                        .getFieldsOrThrow("findings")
                        .getListValue()
                        .getValuesCount())
                .isEqualTo(30);
        assertThat(doctorReport.poolsWithFindings()).hasSize(30);
    }

    @Test
    void noLineIsWiderThanTheTerminal() {
        assertThat(doctorReport.lines(new TextLayout(OptionalInt.of(30), false)))
                .allMatch(line -> line.length() <= 30);
    }
}
