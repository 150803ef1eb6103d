package dev.coordinator.cli;

import dev.coordinator.command.Environment;
import dev.coordinator.command.FakeNode;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Runner of commands in this process, with an environment, a terminal and an operator of its own. By default, commands
 * skip their pauses, and a request times out only when the test advances {@link #time()}.
 */
public final class CliRunner {

    /** Exit status and output of a command. */
    public record Result(List<String> command, int status, String out, String err) {}

    private final Map<String, String> environment = new HashMap<>();
    private volatile StringWriter out = new StringWriter();
    private volatile StringWriter err = new StringWriter();
    private ByteArrayOutputStream binaryOut = new ByteArrayOutputStream();
    private TextLayout layout = TextLayout.NONE;
    private Path root = Path.of("/nonexistent");
    private Path home = root;
    private volatile Runnable interrupt = () -> {};
    private final ManualTime manualTime = new ManualTime();
    private Time time = new PauseSkippingTime(manualTime);
    private byte[] input = {};
    private Supplier<Optional<String>> typed = Optional::empty;

    CliRunner at(FakeNode... nodes) {
        return with(
                "COORDCTL_ENDPOINTS",
                String.join(",", Stream.of(nodes).map(FakeNode::address).toList()));
    }

    public CliRunner with(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    public CliRunner withRoot(Path directory) {
        root = directory;
        return this;
    }

    /** The clock of the commands, unless {@link #withTime} has replaced it. */
    public ManualTime time() {
        return manualTime;
    }

    /** Lets a pause last until the test advances {@link #time()}, or presses Ctrl-C. */
    CliRunner withoutSkippingPauses() {
        return withTime(manualTime);
    }

    /** Replaces the time. Tests against real nodes pass {@link Time#system()}. */
    public CliRunner withTime(Time time) {
        this.time = time;
        return this;
    }

    CliRunner withHome(Path directory) {
        home = directory;
        return this;
    }

    public CliRunner withTerminal(int columns, boolean colours) {
        layout = new TextLayout(OptionalInt.of(columns), colours);
        return this;
    }

    /** Types this line when a command asks. */
    CliRunner typing(String line) {
        return typingAfter(() -> {}, line);
    }

    /** As above, and lets something happen while the question waits. */
    CliRunner typingAfter(Runnable meanwhile, String line) {
        typed = () -> {
            meanwhile.run();
            return Optional.of(line);
        };
        return this;
    }

    /** Gives commands this standard input. */
    public CliRunner withInput(String text) {
        input = text.getBytes(StandardCharsets.UTF_8);
        return this;
    }

    public void pressCtrlC() {
        interrupt.run();
    }

    /** Standard output of the running command so far, or of the last one. */
    String out() {
        return out.toString();
    }

    /** What the last command wrote to standard output instead of a file. */
    byte[] binaryOut() {
        return binaryOut.toByteArray();
    }

    /** Standard error of the running command so far, or of the last one. */
    public String err() {
        return err.toString();
    }

    public Result run(String... arguments) {
        out = new StringWriter();
        binaryOut = new ByteArrayOutputStream();
        err = new StringWriter();
        int status = new Coordctl(newEnvironment()).run(arguments);
        return new Result(List.of(arguments), status, out.toString(), err.toString());
    }

    private Environment newEnvironment() {
        return new Environment(
                new ByteArrayInputStream(input),
                new PrintWriter(out),
                binaryOut,
                new PrintWriter(err),
                layout,
                environment,
                root,
                home,
                time,
                () -> ZoneOffset.UTC,
                "1.2.3",
                () -> "alice@laptop",
                typed,
                action -> interrupt = action);
    }

    /** The command with this name; the whole of coordctl for the empty name. */
    static CommandLine command(String name) {
        return command(new Coordctl(new CliRunner().newEnvironment()).fullCommandLine(), name);
    }

    /** The command with this name below a root. Building a root takes long, so a test of all commands shares one. */
    static CommandLine command(CommandLine root, String name) {
        CommandLine command = root;
        for (String word : words(name)) {
            command = Optional.ofNullable(command.getSubcommands().get(word)).orElseThrow();
        }
        return command;
    }

    /** Names of all commands that the help lists, such as {@code pool set}; first the empty name, for coordctl itself. */
    static Stream<String> commands() {
        return named(command(""), "");
    }

    private static Stream<String> named(CommandLine command, String path) {
        return Stream.concat(
                Stream.of(path),
                command.getSubcommands().entrySet().stream()
                        .filter(below -> !isHidden(below.getValue()))
                        .flatMap(below -> named(below.getValue(), (path + " " + below.getKey()).strip())));
    }

    static boolean isHidden(CommandLine command) {
        return command.getCommandSpec().usageMessage().hidden();
    }

    static String[] words(String... texts) {
        return Stream.of(texts)
                .flatMap(text -> Stream.of(text.split(" ")))
                .filter(word -> !word.isEmpty())
                .toArray(String[]::new);
    }
}
