package dev.coordinator.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.top.KeyReader.KeyPress;
import dev.coordinator.cli.top.ScreenRenderer.ScreenSize;
import dev.coordinator.cli.top.TopLoop.TerminalScreen;
import dev.coordinator.cli.top.ViewState.SortOrder;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopLoopTest {

    private final List<List<String>> shown = new ArrayList<>();
    private final List<String> opened = new ArrayList<>();
    private final Deque<Runnable> meanwhile = new ArrayDeque<>();
    private final Deque<Optional<KeyPress>> keyPresses = new ArrayDeque<>();
    private ClusterSnapshot clusterSnapshot = SampleCluster.reading();
    private ScreenSize screenSize = new ScreenSize(80, 24, false);
    private final ManualTime time = SampleCluster.timeOfReading();

    @Test
    void aKeyIsShownImmediately() {
        press("s");
        press("q");

        run();

        assertThat(shown).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void countdownsAreDrawnOncePerSecond() {
        for (int i = 0; i < 10; i++) {
            idle(() -> time.advance(Duration.ofMillis(200)));
        }
        press("q");

        run();

        assertThat(shown).hasSize(3);
    }

    @Test
    void aNewReadingAndANewSizeAreDrawn() {
        idle(() -> clusterSnapshot = SampleCluster.reading(List.of(), clusterSnapshot.poolListing(), Optional.empty()));
        idle(() -> screenSize = new ScreenSize(40, 10, false));
        press("q");

        run();

        assertThat(shown).hasSize(3);
        assertThat(shown.get(2)).hasSize(10).allMatch(line -> line.length() <= 40);
    }

    @Test
    void onlyTheOpenPoolIsRead() {
        keyPresses.add(Optional.of(KeyPress.of(KeyPress.KeyType.ENTER)));
        press("q");
        press("q");

        run();

        assertThat(opened).containsExactly("", "d-vacant", "");
    }

    private void press(String key) {
        keyPresses.add(Optional.of(KeyPress.text(key)));
    }

    private void idle(Runnable action) {
        keyPresses.add(Optional.empty());
        meanwhile.add(action);
    }

    private void run() {
        TerminalScreen terminalScreen = new TerminalScreen() {
            @Override
            public ScreenSize size() {
                return screenSize;
            }

            @Override
            public void show(List<String> lines) {
                shown.add(lines);
            }

            @Override
            public Optional<KeyPress> readKey(Duration timeout) {
                Optional<KeyPress> keyPress = keyPresses.remove();
                if (keyPress.isEmpty()) {
                    meanwhile.remove().run();
                }
                return keyPress;
            }

            @Override
            public void close() {}
        };
        new TopLoop(time, terminalScreen, new ScreenRenderer(ZoneOffset.UTC), pool -> {
                    if (opened.isEmpty() || !opened.get(opened.size() - 1).equals(pool)) {
                        opened.add(pool);
                    }
                    return clusterSnapshot;
                })
                .run(ViewState.first(SortOrder.TROUBLE));
    }
}
