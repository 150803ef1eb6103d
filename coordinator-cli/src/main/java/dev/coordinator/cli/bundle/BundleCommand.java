package dev.coordinator.cli.bundle;

import dev.coordinator.cli.doctor.ClusterInspector;
import dev.coordinator.cli.doctor.DoctorCommand;
import dev.coordinator.cli.doctor.InspectionData;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ConnectionAdvice;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.OutputTarget;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.io.ShortCommand;
import dev.coordinator.common.io.ShortCommand.CommandOutcome;
import dev.coordinator.time.Time;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "bundle",
        description = {
            "Collect diagnostics of a cluster in one zip file: status and metrics of the nodes, pools "
                    + "and their histories, and the findings of doctor.",
            "On the host of a node it also contains the configuration and log of that node, if they are "
                    + "readable. Secrets are removed. The command changes nothing.",
        },
        footer = {
            "",
            "  coordctl debug bundle",
            "  coordctl debug bundle --out x.zip --config n1.yaml --log n1.log",
            "",
            "The content is limited to 32 MiB before compression. Only the owner of the file may read it. The command"
                    + " also works when no node responds.",
        })
public final class BundleCommand extends CliCommand {

    private static final String CONFIGURATION_ENTRY = "node/configuration.yaml";
    private static final String LOG_ENTRY = "node/log.txt";
    private static final Duration SPAN = Duration.ofSeconds(2);
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description =
                    "The file to create, or - for standard output; an existing file is never replaced. Default: coordinator-debug-TIME.zip "
                            + "in the current directory.")
    @Nullable
    private Path out;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Configuration of the node on this host. Values with names like those of secrets are "
                    + "removed. Default: /etc/coordinator/coordinator.yaml.")
    @Nullable
    private Path config;

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "Log file of the node on this host, of which the last 2 MiB are included. Default: the last "
                    + "10000 lines of the journal of the unit coordinator-server.")
    @Nullable
    private Path log;

    @Override
    public Integer call() {
        Instant now = context.time().instant();
        Path path = out == null ? Path.of("coordinator-debug-" + STAMP.format(now) + ".zip") : out;
        OutputTarget file = new OutputTarget(context, path);
        file.requireNoTerminal();
        if (!file.isStream() && Files.exists(path)) {
            throw new UsageException("--out: " + file + " already exists; choose another name.");
        }
        BundleContents contents = new BundleContents();
        addHostsFiles(contents);
        contents.add("version.txt", "Versions of coordctl, Java and the operating system.", versions());
        context.printNotice("Inspecting the cluster for " + SPAN.toSeconds() + "s ...");
        InspectionData data;
        try (ClusterClient cluster = context.clusterClient()) {
            data = new ClusterInspector(cluster, SPAN, DoctorCommand.MAX_LISTED_POOLS)
                    .inspect(context.version(), context.endpointsSource());
            new BundleCollector(cluster, contents).collect(data);
        }
        ExitStatus status = write(file, contents, now);
        if (data.quorum().responding() == 0) {
            context.printError("No node responded, so the bundle has no status, metrics or pools.");
            ConnectionAdvice.print(context);
        }
        return status.code();
    }

    private ExitStatus write(OutputTarget file, BundleContents contents, Instant now) {
        try {
            byte[] zip =
                    contents.zipped("Diagnostics of a Coordinator cluster, collected by coordctl at " + now + ".", now);
            file.create(zip);
            file.report(() -> context.printResult(
                    new JsonObjectBuilder()
                            .with("file", file.toString())
                            .with("bytes", zip.length)
                            .build(),
                    file + ": " + Formats.count(zip.length, "byte") + "."));
            contents.omitted().forEach(what -> context.printNotice("Not included: " + SanitizedText.of(what) + "."));
            context.printNotice("README.txt lists the content. Check the files before you send them to others.");
            return ExitStatus.OK;
        } catch (FileAlreadyExistsException exists) {
            throw new UsageException("--out: " + file + " already exists; choose another name.");
        } catch (IOException failed) {
            context.printError(file + " can't be written: " + failed.getMessage() + ".");
            return ExitStatus.FAILED;
        }
    }

    private void addHostsFiles(BundleContents contents) {
        NodeHostFiles host = new NodeHostFiles(context.time(), context.root(), context.environmentVariable("PATH"));
        Path configuration = config == null ? host.configuration() : config;
        try {
            contents.add(
                    CONFIGURATION_ENTRY,
                    "The node's configuration, from " + configuration + ".",
                    NodeHostFiles.readConfiguration(configuration));
        } catch (IOException failed) {
            contents.omit(
                    CONFIGURATION_ENTRY + ": " + describeUnread("--config", config, configuration.toString(), failed));
        }
        String logSource = log == null ? "the journal" : log.toString();
        try {
            String text = log == null ? host.journal() : NodeHostFiles.tail(log);
            contents.add(LOG_ENTRY, "The end of what the node logged, from " + logSource + ".", text);
        } catch (IOException failed) {
            contents.omit(LOG_ENTRY + ": " + describeUnread("--log", log, logSource, failed));
        }
    }

    /** A default file may be missing. A file that the user has named must be readable, or no request is sent. */
    private static String describeUnread(String option, @Nullable Path named, String source, IOException failure) {
        String problem = source + " can't be read: " + TextFiles.reason(failure);
        if (named != null) {
            throw new UsageException(option + ": " + problem + ".");
        }
        return problem + "; set another file with " + option
                + ". Each node's log is on its own host: run this command there too";
    }

    private String versions() {
        return "coordctl " + context.version() + "\nJava " + Runtime.version() + "\n"
                + System.getProperty("os.name")
                + " " + System.getProperty("os.version") + " " + System.getProperty("os.arch") + "\nendpoints from "
                + context.endpointsSource() + "\n";
    }

    /**
     * Files of a node on its host, if it was installed with the systemd unit: its configuration and the end of its log.
     *
     * @param root root of the file system
     * @param path search path for programs, as in {@code PATH}
     */
    record NodeHostFiles(Time time, Path root, String path) {

        private static final Path CONFIGURATION = Path.of("etc/coordinator/coordinator.yaml");
        private static final String UNIT = "coordinator-server";
        private static final int MAX_JOURNAL_LINES = 10_000;

        private static final int MAX_TAIL_BYTES = 2 * 1024 * 1024;
        private static final int MAX_SECONDS = 20;

        Path configuration() {
            return root.resolve(CONFIGURATION);
        }

        static String readConfiguration(Path file) throws IOException {
            if (Files.size(file) > BundleContents.MAX_FILE_BYTES) {
                throw new IOException("it is too large for a configuration");
            }
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        }

        /** Reads at most the last two megabytes, from the beginning of a line. */
        static String tail(Path file) throws IOException {
            try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "r")) {
                long from = Math.max(0, bytes.length() - MAX_TAIL_BYTES);
                byte[] tail = new byte[(int) (bytes.length() - from)];
                bytes.seek(from);
                bytes.readFully(tail);
                String text = new String(tail, StandardCharsets.UTF_8);
                return from == 0 ? text : text.substring(text.indexOf('\n') + 1);
            }
        }

        /** Reads the end of the journal of the unit, limited like {@link #tail}. */
        String journal() throws IOException {
            Path lines = Files.createTempFile("coordctl-journal", ".txt");
            try {
                ProcessBuilder command = new ProcessBuilder(
                                journalctl().toString(),
                                "-q",
                                "--no-pager",
                                "-u",
                                UNIT,
                                "-n",
                                Integer.toString(MAX_JOURNAL_LINES))
                        .redirectOutput(lines.toFile());
                CommandOutcome _ = ShortCommand.run(command, Duration.ofSeconds(MAX_SECONDS), time);
                if (Files.size(lines) == 0) {
                    throw new IOException("the journal has no entries of " + UNIT + " that this user may read");
                }
                return tail(lines);
            } finally {
                Files.delete(lines);
            }
        }

        private Path journalctl() throws IOException {
            return Arrays.stream(path.split(File.pathSeparator, -1))
                    .filter(folder -> !folder.isEmpty())
                    .map(folder -> Path.of(folder, "journalctl"))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElseThrow(() -> new IOException("journalctl was not found"));
        }
    }
}
