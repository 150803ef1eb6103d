package dev.coordinator.cli.bundle;

import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommandGroup;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.command.PrivateFiles;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.doctor.ClusterInspector;
import dev.coordinator.cli.doctor.DoctorCommand;
import dev.coordinator.cli.doctor.InspectionData;
import dev.coordinator.cli.text.JsonObjectBuilder;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.cli.text.Words;
import dev.coordinator.client.internal.TextFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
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

    private static final Duration SPAN = Duration.ofSeconds(2);
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "The file to create; an existing file is never replaced. Default: coordinator-debug-TIME.zip "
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
        Instant now = Instant.now();
        Path file = out == null ? Path.of("coordinator-debug-" + STAMP.format(now) + ".zip") : out;
        if (Files.exists(file)) {
            throw new UsageException("--out: " + file + " already exists; choose another name.");
        }
        BundleContents contents = new BundleContents();
        addHostsFiles(contents);
        contents.add("version.txt", "Versions of coordctl, Java and the operating system.", versions());
        context.printNotice("Inspecting the cluster for " + SPAN.toSeconds() + "s ...");
        try (ClusterClient cluster = context.clusterClient()) {
            InspectionData data = new ClusterInspector(cluster, SPAN, DoctorCommand.MAX_POOLS)
                    .inspect(context.version(), context.endpointsSource());
            new BundleCollector(cluster, contents).collect(data);
        }
        return write(file, contents, now).code();
    }

    private ExitStatus write(Path file, BundleContents contents, Instant now) {
        try {
            byte[] zip =
                    contents.zipped("Diagnostics of a Coordinator cluster, collected by coordctl at " + now + ".", now);
            PrivateFiles.create(file, zip);
            context.printResult(
                    new JsonObjectBuilder()
                            .with("file", file.toString())
                            .with("bytes", zip.length)
                            .build(),
                    file + ": " + Words.count(zip.length, "byte") + ".");
            contents.omitted().forEach(what -> context.printNotice("Not included: " + SanitizedText.of(what) + "."));
            context.printNotice("README.txt lists the content. Check the files before you send them to others.");
            return ExitStatus.OK;
        } catch (FileAlreadyExistsException there) {
            throw new UsageException("--out: " + file + " already exists; choose another name.");
        } catch (IOException failed) {
            context.printError(file + " can't be written: " + failed.getMessage() + ".");
            return ExitStatus.FAILED;
        }
    }

    private void addHostsFiles(BundleContents contents) {
        NodeHostFiles host = new NodeHostFiles(context.root(), context.environmentVariable("PATH"));
        Path configuration = config == null ? host.configuration() : config;
        add(
                new HostText("node/configuration.yaml", "The node's configuration", configuration.toString()),
                "--config",
                config != null,
                () -> NodeHostFiles.readConfiguration(configuration),
                contents);
        add(
                new HostText(
                        "node/log.txt",
                        "The end of what the node logged",
                        log == null ? "the journal" : log.toString()),
                "--log",
                log != null,
                () -> log == null ? host.journal() : NodeHostFiles.tail(log),
                contents);
    }

    /**
     * Adds a text. A file that the user has named must be readable: otherwise this fails before any request is sent. A
     * default file may be missing.
     */
    private static void add(HostText text, String option, boolean named, Reader reader, BundleContents contents) {
        try {
            contents.add(text.name(), text.about() + ", from " + text.source() + ".", reader.read());
        } catch (IOException failed) {
            String trouble = text.source() + " can't be read: " + TextFiles.reason(failed);
            if (named) {
                throw new UsageException(option + ": " + trouble + ".");
            }
            contents.omit(text.name() + ": " + trouble + "; set another file with " + option
                    + ". Each node's log is on its own host: run this command there too");
        }
    }

    private String versions() {
        return "coordctl " + context.version() + "\nJava " + Runtime.version() + "\n"
                + System.getProperty("os.name")
                + " " + System.getProperty("os.version") + " " + System.getProperty("os.arch") + "\nendpoints from "
                + context.endpointsSource() + "\n";
    }

    /**
     * Text file of this host.
     *
     * @param name in the bundle
     * @param source where it is read
     */
    private record HostText(String name, String about, String source) {}

    private interface Reader {
        String read() throws IOException;
    }

    @Command(
            name = "debug",
            description = "Collect diagnostics for support.",
            synopsisSubcommandLabel = "COMMAND",
            footer = {"", "  coordctl debug bundle"})
    public static final class DebugCommand extends CommandGroup {}
}
