package dev.coordinator.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.coordinator.cli.watch.WatchCommand.WatchLine;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.WatchResponse;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Lines of {@code coordctl watch}, which are complete on every terminal. */
final class WatchLineTest {

    private static final WatchResponse GRANTED = WatchResponse.newBuilder()
            .setChange(Change.newBuilder()
                    .setPool("orders")
                    .setKind(ChangeKind.CHANGE_KIND_GRANTED)
                    .setSeverity(Severity.SEVERITY_GOOD)
                    .setText("instance-b is primary, epoch 17, after instance-a: took over 40ms after the lease ended")
                    .setTime(Timestamp.newBuilder().setSeconds(1_772_366_400)))
            .build();

    @Test
    void aNarrowTerminalWrapsTheWholeLine() {
        assertThat(lines(60)).hasSizeGreaterThan(1).allMatch(line -> line.length() <= 60);
        assertThat(String.join(" ", lines(60)))
                .startsWith("12:00:00  orders ")
                .contains("instance-a", "instance-b", "17", "40ms");
    }

    @Test
    void aPipeGetsOneLineWithTheDate() {
        assertThat(new WatchLine(TextLayout.NONE, ZoneOffset.UTC).of(GRANTED))
                .singleElement()
                .asString()
                .startsWith("2026-03-01T12:00:00  orders ")
                .contains("instance-a", "instance-b", "17", "40ms");
    }

    @Test
    void onlyTheKindIsColoured() {
        List<String> plain = lines(60);
        List<String> coloured = new WatchLine(TextLayout.terminal(60, Map.of()), ZoneOffset.UTC).of(GRANTED);

        assertThat(coloured.get(0)).matches(".*  \u001b\\[\\d+mgranted\u001b\\[0m  .*");
        assertThat(coloured.stream().map(line -> line.replaceAll("\u001b\\[\\d+m", "")))
                .isEqualTo(plain);
    }

    private static List<String> lines(int columns) {
        return new WatchLine(TextLayout.terminal(columns, Map.of("NO_COLOR", "1")), ZoneOffset.UTC).of(GRANTED);
    }
}
