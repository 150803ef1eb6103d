package dev.coordinator.cli.top;

import dev.coordinator.cli.top.ClusterSnapshot.TimePoint;
import dev.coordinator.cli.top.KeyReader.KeyPress;
import dev.coordinator.cli.top.ScreenRenderer.Frame;
import dev.coordinator.cli.top.ScreenRenderer.ScreenSize;
import dev.coordinator.cli.top.ViewState.InputMode;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Main loop: draws the latest snapshot and handles keys until the user quits.
 *
 * @param clusterSnapshots returns the latest snapshot for the open pool, or for the list if the name is empty
 */
record TopLoop(
        Time time, TerminalScreen screen, ScreenRenderer renderer, Function<String, ClusterSnapshot> clusterSnapshots) {

    /** Maximum wait for a key; new data and a new screen size are displayed within this time. */
    private static final Duration KEY_TIMEOUT = Duration.ofMillis(200);

    /** Remaining times are updated at least this often. */
    private static final long REDRAW_MILLIS = 1000;

    void run(ViewState first) {
        ViewState view = first;
        while (view.mode() != InputMode.DONE) {
            ClusterSnapshot snapshot = clusterSnapshots.apply(view.opened());
            ScreenSize size = screen.size();
            TimePoint now = TimePoint.now(time);
            Frame frame = renderer.render(snapshot, view, now, size);
            screen.show(frame.lines());
            view = afterKey(view, snapshot, size, now, frame);
        }
    }

    /** Waits until a key is pressed or the screen must be drawn again. */
    private ViewState afterKey(ViewState view, ClusterSnapshot drawn, ScreenSize size, TimePoint now, Frame frame) {
        while (true) {
            Optional<KeyPress> key = screen.readKey(KEY_TIMEOUT);
            if (key.isPresent()) {
                return KeyBindings.handle(view, key.get(), frame.poolNames(), frame.pageSize(), frame.totalLines());
            }
            boolean isOld = TimePoint.now(time).millisSince(now) >= REDRAW_MILLIS;
            if (isOld || !drawn.equals(clusterSnapshots.apply(view.opened())) || !size.equals(screen.size())) {
                return view;
            }
        }
    }

    /** Full-screen terminal; {@link #close} restores its previous content. */
    interface TerminalScreen extends AutoCloseable {

        /** The current size. */
        ScreenSize size();

        /** Replaces the content of the screen. Does nothing after {@link #close}. */
        void show(List<String> lines);

        /** The next key; empty if none was pressed in time. */
        Optional<KeyPress> readKey(Duration timeout);

        /** Restores the terminal. May be called repeatedly, and by any thread. */
        @Override
        void close();
    }
}
