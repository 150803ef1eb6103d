package dev.coordinator.command;

import java.time.Duration;

/** Progress bar on the last line of a terminal. Prints nothing without a terminal, or with JSON output. */
public final class ProgressBar {

    private static final long REDRAW_NANOS = Duration.ofMillis(100).toNanos();
    private static final int MAX_BAR_COLUMNS = 40;
    private static final int GAP = 8;

    private final CommandContext context;
    private long drawnNanos;

    public ProgressBar(CommandContext context) {
        this.context = context;
        drawnNanos = context.time().nanoTime();
    }

    /**
     * Redraws the bar, unless that was done a moment ago.
     *
     * @param part completed part, from 0 to 1
     */
    public void update(double part, String label) {
        long now = context.time().nanoTime();
        if (now - drawnNanos >= REDRAW_NANOS && !context.json()) {
            drawnNanos = now;
            context.layout().columns().ifPresent(columns -> context.redrawLine(line(columns, part, label)));
        }
    }

    static String line(int columns, double part, String label) {
        double done = Math.clamp(part, 0, 1);
        int width = Math.min(MAX_BAR_COLUMNS, columns - label.length() - GAP - 3);
        String text = String.format("%3d %%  %s", (int) (100 * done), label);
        if (width < 1) {
            return text.substring(0, Math.clamp(columns - 1, 0, text.length()));
        }
        int full = (int) (width * done);
        return "[" + "=".repeat(full) + " ".repeat(width - full) + "] " + text;
    }

    public void clear() {
        if (!context.json() && context.layout().isTerminal()) {
            context.redrawLine("");
        }
    }
}
