package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.io.ShortCommand;
import dev.coordinator.common.io.ShortCommand.CommandOutcome;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The node as a service of systemd. A package has created its user and its unit; for the archive, this class does. Each
 * step leaves alone what exists.
 *
 * @param root of the file system
 * @param archive the folder into which the archive was unpacked
 */
record SystemService(
        Path root, Path archive, Map<String, String> environment, SystemPrograms programs, PrintWriter out) {

    static final String USER = "coordinator";
    private static final String UNIT = "coordinator-server.service";
    private static final String STATE = "/var/lib/coordinator";

    /** Longer than systemd waits for a node to stop and to start. */
    private static final Duration COMMAND_LIMIT = Duration.ofHours(1);

    /** The unit hides these from the node. */
    private static final List<String> HIDDEN_FOLDERS = List.of("home", "root", "run", "tmp", "var/tmp");

    /** Runner of the system's programs. */
    interface SystemPrograms {

        /** Runs one to its end. */
        ProgramResult run(List<String> command) throws IOException, InterruptedException;
    }

    record ProgramResult(boolean succeeded, String output) {}

    /** @throws CommandException if the caller is not root */
    static SystemService ofThisMachine(Map<String, String> environment, PrintWriter out, Time time)
            throws CommandException, URISyntaxException {
        if (!NodeUser.runsAsRoot()) {
            throw usage(
                    "only root can install the service. Use sudo, or choose your own places with --config and --data.");
        }
        Path jar = Path.of(SystemService.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return new SystemService(
                Path.of("/"),
                jar.resolve("../../..").normalize(),
                environment,
                command -> runProcess(command, time),
                out);
    }

    private static ProgramResult runProcess(List<String> command, Time time) throws IOException {
        CommandOutcome outcome =
                ShortCommand.run(new ProcessBuilder(command).redirectErrorStream(true), COMMAND_LIMIT, time);
        return new ProgramResult(outcome.status() == 0, outcome.output().strip());
    }

    /** Creates what a package would have created. */
    void prepare() throws IOException, InterruptedException {
        boolean hasUnit = hasUnit();
        if (!hasUnit) {
            requireUsableArchive();
        }
        if (!programs.run(List.of("id", USER)).succeeded()) {
            require("useradd", "--system", "--user-group", "--home-dir", STATE, "--shell", "/usr/sbin/nologin", USER);
            out.println("Created the user " + USER + ".");
        }
        Path state = root.resolve(STATE.substring(1));
        // A disk that is mounted there belongs to root at first.
        if (!Files.exists(state) || Files.getOwner(state).getName().equals("root")) {
            require("install", "-d", "-m", "0700", "-o", USER, "-g", USER, state.toString());
        }
        if (!hasUnit) {
            installUnit();
        }
    }

    private void requireUsableArchive() throws IOException {
        if (!Files.exists(unitOfArchive())) {
            throw usage("this program is not part of a package or an unpacked archive, so it can't install a service."
                    + " Use --config and --data.");
        }
        if (HIDDEN_FOLDERS.stream().anyMatch(folder -> archive.startsWith(root.resolve(folder)))) {
            throw usage(
                    "the service could not read " + archive + ". Unpack the archive in /opt, and run it from there.");
        }
    }

    /** Whether the unit keeps the node from reading this file. Of {@code /run}, it hides only the folders of users. */
    static boolean isHiddenFile(Path file) {
        return Stream.of("/home", "/root", "/run/user", "/tmp", "/var/tmp").anyMatch(file::startsWith);
    }

    private Path unitOfArchive() {
        return archive.resolve("deploy/systemd").resolve(UNIT);
    }

    /** The unit names /opt/coordinator, so that an upgrade only has to change that link. */
    private void installUnit() throws IOException {
        Path home = root.resolve("opt/coordinator");
        link(home, archive);
        for (String program : List.of("coordinator-server", "coordctl")) {
            link(
                    root.resolve("usr/local/bin").resolve(program),
                    home.resolve("bin").resolve(program));
        }
        Path variables = root.resolve("etc/coordinator/environment");
        String javaHome = environment.getOrDefault("JAVA_HOME", "");
        if (!javaHome.isEmpty() && !Files.exists(variables)) {
            ConfigurationFolder.createFolder(root.resolve("etc/coordinator"));
            Files.writeString(variables, "JAVA_HOME=\"" + javaHome + "\"\n");
        }
        Path unit = root.resolve("etc/systemd/system").resolve(UNIT);
        ConfigurationFolder.createFolder(root.resolve("etc/systemd/system"));
        Files.copy(unitOfArchive(), unit);
        out.println("Created " + unit + ".");
        keepNeedrestartFromRestarting();
    }

    /** Also without needrestart, which may be installed later. */
    private void keepNeedrestartFromRestarting() throws IOException {
        Path folder = root.resolve("etc/needrestart/conf.d");
        Path rules = folder.resolve("coordinator.conf");
        if (!Files.exists(rules, LinkOption.NOFOLLOW_LINKS)) {
            ConfigurationFolder.createFolder(folder);
            Files.copy(archive.resolve("deploy/needrestart/coordinator.conf"), rules);
        }
    }

    private static void link(Path link, Path target) throws IOException {
        if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
            ConfigurationFolder.createFolder(link.resolveSibling(".").normalize());
            Files.createSymbolicLink(link, target);
        }
    }

    /** Starts the node now and at each boot. A package's single node is stopped first. */
    void start() throws IOException, InterruptedException {
        if (!Files.isDirectory(root.resolve("run/systemd/system"))) {
            out.println("systemd isn't running here. Start the node: runuser -u " + USER
                    + " -- coordinator-server --config " + NodeConfigurator.DEFAULT_CONFIG_FILE);
            return;
        }
        require("systemctl", "daemon-reload");
        require("systemctl", "enable", UNIT);
        if (!programs.run(List.of("systemctl", "restart", UNIT)).succeeded()) {
            throw new CommandException(
                    ServerExitStatus.CANNOT_START,
                    "the node is installed, but did not start. To see why: journalctl --unit coordinator-server");
        }
        out.println("Started the node.");
    }

    /** A package enables no node. One that is only started would be missing after a boot, and after an upgrade of the package. */
    void enableIfInstalled() throws IOException, InterruptedException {
        if (Files.isDirectory(root.resolve("run/systemd/system")) && hasUnit()) {
            boolean isEnabled =
                    programs.run(List.of("systemctl", "enable", UNIT)).succeeded();
            out.println(
                    isEnabled
                            ? "The node starts at each boot."
                            : "To start the node at each boot: systemctl enable " + UNIT);
        }
    }

    private boolean hasUnit() {
        return Stream.of("etc", "usr/lib", "lib")
                .anyMatch(folder -> Files.exists(
                        root.resolve(folder).resolve("systemd/system").resolve(UNIT)));
    }

    private void require(String... command) throws IOException, InterruptedException {
        ProgramResult result = programs.run(List.of(command));
        if (!result.succeeded()) {
            throw new CommandException(
                    ServerExitStatus.CANNOT_START,
                    "`" + String.join(" ", command) + "` has failed: " + result.output());
        }
    }
}
