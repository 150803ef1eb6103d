package dev.coordinator.host.run;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.MemberOptions;
import dev.coordinator.host.cron.CronLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Log of a command that runs programs. Each line has a time stamp, unless it goes to the journal, which adds its own. A
 * log that is not read stops nothing: see {@link LogWriter}.
 */
public final class RunLog implements CronLog, AutoCloseable {

    /** How long a message waits to be written, so that it keeps its place among the lines of a program. */
    private static final Duration ORDER_TIMEOUT = Duration.ofMillis(100);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final LogWriter output;
    private final LogWriter messages;

    private final CommandContext context;
    private final boolean outputIsJournal;
    private final boolean errorIsJournal;

    public RunLog(CommandContext context) {
        this.context = context;
        this.output = new LogWriter(context::print, context.time());
        this.messages = new LogWriter(lines -> lines.forEach(context::printDiagnostic), context.time());
        this.outputIsJournal = isJournal(context, 1);
        this.errorIsJournal = isJournal(context, 2);
    }

    @Override
    public void report(String text) {
        if (!context.isQuiet()) {
            alert(text);
        }
    }

    @Override
    public void alert(String text) {
        output.flush(ORDER_TIMEOUT);
        messages.writeWithoutWaiting((errorIsJournal ? "" : timeStamp()) + "coordctl: " + text);
        messages.flush(ORDER_TIMEOUT);
    }

    /** Explains that no node has responded yet. It doesn't wait for the log. */
    public static void printNoResponseHint(CommandContext context) {
        Thread.ofPlatform().daemon().name("log-hint").start(() -> MemberOptions.printNoResponseHint(context));
    }

    /** Writes the remaining lines, if the log is being read. */
    @Override
    public void close() {
        output.flush(CLOSE_TIMEOUT);
        messages.flush(CLOSE_TIMEOUT);
    }

    @Override
    public void output(String job, String line) {
        output.write((outputIsJournal ? "" : timeStamp()) + job + ": " + line);
    }

    /** In the format of 'join'. */
    private String timeStamp() {
        return context.layout().logTime(context.time().instant().atZone(context.zone())) + " ";
    }

    /** Whether a descriptor is connected to the journal: systemd passes its device and inode as DEVICE:INODE. */
    private static boolean isJournal(CommandContext context, int descriptor) {
        String stream = context.environmentVariable("JOURNAL_STREAM");
        try {
            return !stream.isEmpty()
                    && Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                            .toString()
                            .equals("socket:[" + stream.substring(stream.indexOf(':') + 1) + "]");
        } catch (IOException _) {
            return false;
        }
    }
}
