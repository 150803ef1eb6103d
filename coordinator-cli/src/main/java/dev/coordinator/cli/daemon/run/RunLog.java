package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.command.CommandContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Log of a command that runs programs. Each line has a time stamp, unless it goes to the journal, which adds its own. */
public final class RunLog {

    private final CommandContext context;
    private final boolean outputIsJournal;
    private final boolean errorIsJournal;

    public RunLog(CommandContext context) {
        this.context = context;
        this.outputIsJournal = isJournal(context, 1);
        this.errorIsJournal = isJournal(context, 2);
    }

    /** Writes a message of coordctl to standard error. */
    public void report(String text) {
        context.printNotice((errorIsJournal ? "" : timeStamp()) + "coordctl: " + text);
    }

    /** Writes a line that a job has printed to standard output. */
    public void output(String job, String line) {
        context.print((outputIsJournal ? "" : timeStamp()) + job + ": " + line);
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
        } catch (IOException e) {
            return false;
        }
    }
}
