package dev.coordinator.cli;

import com.google.common.base.Suppliers;
import dev.coordinator.command.Environment;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.TzVariable;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.common.io.OperatingSystem;
import dev.coordinator.time.Time;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/** Environment of the running process: standard streams, variables, terminal and signals. */
public final class ProcessEnvironment {

    /**
     * System property with the terminal's width, set by the launch script if standard output is a terminal. Java can't
     * tell: {@code System.console()} also depends on standard input.
     */
    private static final String COLUMNS = "coordctl.columns";

    private static final int MIN_COLUMNS = 20;

    private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private static final Path OUTPUT =
            Path.of(OperatingSystem.current() == OperatingSystem.LINUX ? "/proc/self/fd/1" : "/dev/fd/1");

    /** Bits of a file mode, see stat(2). */
    private static final int FILE_TYPE = 0170000;

    private static final int PIPE = 0010000;
    private static final int SOCKET = 0140000;

    private static volatile Optional<IOException> outputFailure = Optional.empty();

    private ProcessEnvironment() {}

    public static Environment current() {
        return new Environment(
                System.in,
                writer(new CheckedOutput()),
                new FileOutputStream(FileDescriptor.out),
                writer(new FileOutputStream(FileDescriptor.err)),
                layout(),
                System.getenv(),
                Path.of("/"),
                home(),
                Time.system(),
                Suppliers.memoize(ProcessEnvironment::zone),
                version(),
                ProcessEnvironment::userAtHost,
                ProcessEnvironment::readLine,
                ProcessEnvironment::onInterrupt);
    }

    private static ZoneId zone() {
        return new TzVariable(System.getenv().getOrDefault("TZ", ""))
                .correct(ZoneId.systemDefault(), Time.system().instant());
    }

    /** The home directory as shells and other tools see it. Java takes its own from the user database. */
    private static Path home() {
        String home = System.getenv().getOrDefault("HOME", "");
        return Path.of(home.isEmpty() ? System.getProperty("user.home", ".") : home);
    }

    private static void onInterrupt(Runnable action) {
        Runtime.getRuntime().addShutdownHook(new Thread(action, "coordctl-stop"));
    }

    /**
     * Reports a failure if the output could not be written: a script must not mistake incomplete output for complete.
     */
    static int statusAfterOutput(int status) {
        if (outputFailure.isEmpty()) {
            return status;
        }
        PrintWriter err = writer(new FileOutputStream(FileDescriptor.err));
        err.println("coordctl: Can't write to standard output: "
                + outputFailure.get().getMessage() + ".");
        err.flush();
        return status == ExitStatus.OK.code() ? ExitStatus.FAILED.code() : status;
    }

    private static PrintWriter writer(OutputStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8));
    }

    /** Standard output that keeps its first failure, which a PrintWriter does not report. */
    private static final class CheckedOutput extends FileOutputStream {

        CheckedOutput() {
            super(FileDescriptor.out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                super.write(bytes, offset, length);
            } catch (IOException e) {
                if (outputFailure.isEmpty() && !isPipe()) {
                    outputFailure = Optional.of(e);
                }
                throw e;
            }
        }

        /** A closed pipe is no failure: its reader may have read enough, as {@code head} does. */
        private static boolean isPipe() {
            try {
                int type = (int) Files.getAttribute(OUTPUT, "unix:mode") & FILE_TYPE;
                return type == PIPE || type == SOCKET;
            } catch (IOException | UnsupportedOperationException _) {
                return false;
            }
        }
    }

    private static TextLayout layout() {
        int columns = Integer.getInteger(COLUMNS, 0);
        return columns < MIN_COLUMNS ? TextLayout.NONE : TextLayout.terminal(columns, System.getenv());
    }

    /**
     * Identifies the user as user@host. Does not use the network: an unresponsive name service is a likely reason to
     * run coordctl.
     */
    private static String userAtHost() {
        String user = System.getProperty("user.name", "");
        // Java reports "?" for a user without an entry in /etc/passwd, as in containers.
        return (user.isEmpty() || user.equals("?") ? "someone" : user)
                + hostName().map(host -> "@" + host).orElse("");
    }

    private static Optional<String> hostName() {
        for (String variable : List.of("HOSTNAME", "COMPUTERNAME")) {
            String name = System.getenv().getOrDefault(variable, "");
            if (!name.isEmpty()) {
                return Optional.of(name);
            }
        }
        try {
            return Optional.of(Files.readString(KERNEL_HOST_NAME).strip());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Optional<String> readLine() {
        try {
            return Optional.ofNullable(IO.readln());
        } catch (IOError _) {
            return Optional.empty();
        }
    }

    private static String version() {
        String version = ProcessEnvironment.class.getPackage().getImplementationVersion();
        return version == null ? "(not packaged)" : version;
    }
}
