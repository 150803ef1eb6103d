package dev.coordinator.cli.watch;

import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.command.text.TextWidth;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.WatchRequest;
import dev.coordinator.v1.WatchResponse;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        description = {
            "Show the current state of pools, then every change as it happens.",
            "If a node fails, the watch continues on another one; no change is lost or repeated. Ctrl-C ends it.",
        },
        footer = {
            "",
            "  coordctl watch orders",
            "  coordctl watch --prefix eu/ -o json",
        })
public final class WatchCommand extends CliCommand {

    @Parameters(paramLabel = "POOL", arity = "0..1", description = "Watch only this pool.")
    private String pool = "";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Watch only pools whose names start with this.")
    private String prefix = "";

    @Option(
            names = "--cursor",
            paramLabel = "CURSOR",
            description = "Continue an earlier watch after this cursor (with -o json each message has one).")
    private String cursor = "";

    @Option(
            names = "--retry-for",
            paramLabel = "DURATION",
            defaultValue = "5m",
            description = "Fail if no node has responded for this long. Default: ${DEFAULT-VALUE}.")
    private Duration retryFor = Duration.ZERO;

    @Override
    public Integer call() {
        if (!pool.isEmpty() && !prefix.isEmpty()) {
            throw new UsageException("Give either a pool or --prefix, not both.");
        }
        WatchLine line = new WatchLine(context.layout(), context.zone());
        CancellationSignal cancellation = new CancellationSignal(context.time());
        try (ClusterClient cluster = context.clusterClient()) {
            ResumableWatch watch = new ResumableWatch(cluster, request(), retryFor, cancellation, this::note);
            context.onInterrupt(cancellation::cancel);
            try {
                watch.run(message -> context.printEvent(() -> message, () -> context.print(line.of(message))));
            } finally {
                noteCursor(watch.cursor());
            }
        } finally {
            cancellation.finish();
        }
        return 0;
    }

    private WatchRequest request() {
        return WatchRequest.newBuilder()
                .setPool(pool)
                .setPrefix(prefix)
                .setCursor(cursor)
                .build();
    }

    private void note(String text) {
        context.printNotice("coordctl: " + text);
    }

    private void noteCursor(String last) {
        if (!last.isEmpty()) {
            note("To continue from here, add --cursor " + last);
        }
    }

    /**
     * Format of a watch message: time, pool, kind of change, and a description. One line; on a terminal as many as
     * needed.
     *
     * <p>Lines are printed as they arrive, so the column widths are fixed and suit most names. On a terminal the date is
     * omitted to leave more space for the description.
     */
    record WatchLine(TextLayout layout, ZoneId zone) {

        private static final int DATE_WIDTH = "2026-03-01T".length();
        private static final int TIME_WIDTH = "2026-03-01T12:00:00".length();
        private static final int KIND_WIDTH = 10;
        private static final int POOL_WIDTH = 16;

        List<String> of(WatchResponse message) {
            return switch (message.getMessageCase()) {
                case POOL ->
                    lines(
                            "now",
                            message.getPool().getName(),
                            Formats.fromEnum(message.getPool().getState()),
                            PoolText.style(message.getPool()),
                            PoolText.sentence(message.getPool()));
                case SYNCED -> lines("now", "*", "synced", Style.PLAIN, "end of the current state; changes follow");
                case CHANGE -> of(message.getChange());
                case RESYNC ->
                    lines("now", "*", "resync", Style.WARNING, "changes were missed; the current state follows");
                case MESSAGE_NOT_SET ->
                    lines("now", "*", "unknown", Style.WARNING, "unknown message (newer than this coordctl)");
            };
        }

        private List<String> of(Change change) {
            return lines(
                    Formats.timestamp(change.getTime(), zone),
                    change.getPool(),
                    Formats.fromEnum(change.getKind()),
                    Style.of(change),
                    change.getText());
        }

        private List<String> lines(String time, String pool, String kind, Style style, String sentence) {
            String when = padded(shortened(time), layout.isTerminal() ? TIME_WIDTH - DATE_WIDTH : TIME_WIDTH);
            String before = when + padded(SanitizedText.of(pool), POOL_WIDTH);
            List<String> lines = layout.hanging(
                    before + padded(kind, KIND_WIDTH), when.length(), SanitizedText.of(sentence), Style.PLAIN);
            String first = lines.getFirst();
            int kindEnd = before.length() + kind.length();
            lines.set(0, before + layout.style(style, kind) + first.substring(kindEnd));
            return lines;
        }

        private String shortened(String time) {
            return layout.isTerminal() && time.length() == TIME_WIDTH ? time.substring(DATE_WIDTH) : time;
        }

        private static String padded(String text, int width) {
            return TextWidth.pad(text, width) + "  ";
        }
    }
}
