package dev.coordinator.command;

import com.google.protobuf.MessageOrBuilder;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.client.internal.OwnSite;
import dev.coordinator.client.internal.Secrets;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.command.Environment.InterruptSource;
import dev.coordinator.command.ResolvedOptions.OutputFormat;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.MessageJson;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.command.text.TextWidth;
import dev.coordinator.time.Time;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;

/** Context of one command run: its options, its connection to the cluster and its output. */
public final class CommandContext {

    private static final Duration FINAL_OUTPUT_TIMEOUT = Duration.ofSeconds(1);

    private final Environment environment;
    private volatile boolean printsToStandardError;
    private final GlobalOptions options;
    private final ResolvedOptions resolved;
    private final CountDownLatch finished = new CountDownLatch(1);
    private int drawnWidth;

    public CommandContext(Environment environment, GlobalOptions options) {
        this.environment = environment;
        this.options = options;
        this.resolved = new ResolvedOptions(options, environment.variables(), environment.home());
    }

    /**
     * Returns a copy with other connection options.
     *
     * @param given the value of an option by its name, if it is set
     */
    public CommandContext withConnectionOptions(Function<String, Optional<String>> given) {
        return new CommandContext(environment, options.withConnectionOptions(given));
    }

    /** Returns a copy that uses this connection file, given by its path or its content. */
    public CommandContext withConnection(String connection) {
        return withConnectionOptions(name -> name.equals("--connection") ? Optional.of(connection) : Optional.empty());
    }

    /** Returns the value of an environment variable; empty if it is not set. */
    public String environmentVariable(String name) {
        return environment.variables().getOrDefault(name, "");
    }

    /** Root of the file system; another directory in tests. */
    public Path root() {
        return environment.root();
    }

    /** Default directory for state that outlives the process; empty if the user has no home directory. */
    public Optional<Path> stateDirectory() {
        String state = environmentVariable("XDG_STATE_HOME");
        if (!state.isEmpty()) {
            return Optional.of(Path.of(state, "coordctl"));
        }
        Path home = environment.home();
        return home.isAbsolute() ? Optional.of(home.resolve(".local/state/coordctl")) : Optional.empty();
    }

    /** Returns a client for the cluster; it connects on first use. The caller closes it. */
    public ClusterClient clusterClient() {
        validateOutputFormat();
        return clusterClient(resolved.endpoints(), resolved.timeout());
    }

    /** Like {@link #clusterClient()}, with other endpoints and another time limit. */
    public ClusterClient clusterClient(List<Endpoint> endpoints, Duration timeout) {
        return new ClusterClient(time(), endpoints, timeout, resolved::channelCredentials, resolved.token());
    }

    /** Sends requests with a client that is closed afterwards. */
    public <A> A withCluster(Function<ClusterClient, A> requests) {
        try (ClusterClient cluster = clusterClient()) {
            return requests.apply(cluster);
        }
    }

    /** Sends one request that changes nothing. */
    public <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
        return withCluster(cluster -> cluster.read(method, request));
    }

    /**
     * Returns the client library's builder for a connection to this cluster, for memberships.
     *
     * @throws UsageException when the endpoints or files are invalid, or the cluster may be reached by accident
     */
    public CoordinatorBuilder membershipClientBuilder() {
        if (!hasEndpoints()) {
            DefaultEndpoint.requireIntended(
                    !environmentVariable("COORDCTL_SHIPPED_UNIT").isEmpty(), root());
        }
        return trialClientBuilder();
    }

    /** The same for memberships without real work, which any cluster may have. */
    public CoordinatorBuilder trialClientBuilder() {
        CoordinatorBuilder builder = ClientTime.set(Coordinator.to(endpoints()), time());
        try {
            resolved.tls().ifPresent(builder::tls);
            resolved.token().ifPresent(builder::token);
            resolved.connectionFile().ifPresent(builder::sitesFrom);
            site(); // Fails here if the name is invalid.
            return builder;
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(invalid.getMessage() + ".");
        }
    }

    /**
     * Site of this machine, as the environment or the connection file names it.
     *
     * @throws UsageException if the name is invalid
     */
    public Optional<String> site() {
        Optional<String> ofFile = resolved.connectionFile().flatMap(ConnectionFile::site);
        return CommonOptions.requireValid(() -> OwnSite.of(environmentVariable(OwnSite.VARIABLE), ofFile));
    }

    /** Token that authenticates coordctl to the nodes, if there is one. */
    public Optional<ClientToken> token() {
        return resolved.token();
    }

    /** The caller's token, for a command that also works without one. */
    public Optional<String> tokenIfReadable() {
        try {
            return token().map(ClientToken::get);
        } catch (UsageException unreadable) {
            return Optional.empty();
        }
    }

    /** TLS for connections to nodes; empty: plain text. */
    public Optional<ClientTls> tls() {
        return resolved.tls();
    }

    /** Returns a token that is read from the file again for each use. The file may be in UTF-16, and have quotes. */
    public static ClientToken tokenIn(Path file) {
        return ClientToken.from(() -> {
            try {
                return Profile.unquoted(TextFiles.read(file));
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        });
    }

    /** Returns the connection file that this command uses. */
    public Optional<ConnectionFile> connectionFile() {
        return resolved.connectionFile();
    }

    /** Endpoints for a connection other than {@link #clusterClient()}; at least one. */
    public List<Endpoint> endpoints() {
        return resolved.endpoints();
    }

    /** Whether the user has named a cluster, so that the endpoints aren't the default. */
    public boolean hasEndpoints() {
        return resolved.hasEndpoints();
    }

    /** Returns the option, variable or profile that set the endpoints, for messages. */
    public String endpointsSource() {
        return resolved.endpointsSource();
    }

    public Duration timeout() {
        return resolved.timeout();
    }

    /** Reports an invalid {@code -o} now, before any work is done. */
    public void validateOutputFormat() {
        resolved.output();
    }

    public boolean json() {
        return resolved.output() == OutputFormat.JSON;
    }

    public boolean wide() {
        return resolved.output() == OutputFormat.WIDE;
    }

    public TextLayout layout() {
        return environment.layout();
    }

    /** Whether the environment allows colours on a terminal. */
    public boolean coloursWanted() {
        return TextLayout.coloursWanted(environment.variables());
    }

    /** Whether the terminal has no cursor control, or its type is unknown. */
    public boolean terminalIsDumb() {
        String kind = environment.variables().getOrDefault("TERM", "");
        return kind.isEmpty() || kind.equals("dumb");
    }

    public Time time() {
        return environment.time();
    }

    public ZoneId zone() {
        return environment.zone().get();
    }

    /** Version of coordctl. */
    public String version() {
        return environment.version();
    }

    /** The user who runs this, such as {@code alice@laptop}. */
    public String userAtHost() {
        return environment.userAtHost().get();
    }

    /** The host name that programs in the same pod see; empty outside Linux. The variable HOSTNAME may differ. */
    public Optional<String> kernelHostName() {
        try {
            return Optional.of(
                    Files.readString(root().resolve("proc/sys/kernel/hostname")).strip());
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }

    /** Prints a warning and asks for confirmation: returns true only if the user types {@code word}. */
    public boolean confirm(List<String> warning, String word) {
        warning.forEach(line -> printDiagnostic(SanitizedText.of(line)));
        environment.err().print("Type " + word + " to continue: ");
        environment.err().flush();
        Optional<String> typed = environment.readLine().get();
        if (typed.filter(line -> line.strip().equals(word)).isPresent()) {
            return true;
        }
        if (typed.isEmpty()) {
            printDiagnostic("");
        }
        printDiagnostic("coordctl: Nothing was changed. Use --yes to skip this question.");
        return false;
    }

    /** Returns the line that the user types; empty without a terminal, and at the end of the input. */
    public Optional<String> ask(String prompt) {
        if (layout().columns().isEmpty()) {
            return Optional.empty();
        }
        environment.err().print(prompt);
        environment.err().flush();
        return environment.readLine().get().map(String::strip);
    }

    public InterruptSource interrupts() {
        return environment.interruptSource();
    }

    /**
     * Registers an action for interrupts; the process exits when the command has written its last output, or after one
     * second.
     */
    public void onInterrupt(Runnable action) {
        onInterrupt(action, FINAL_OUTPUT_TIMEOUT);
    }

    /** As above, with another limit than one second: for commands that have something to restore. */
    public void onInterrupt(Runnable action, Duration atMost) {
        interrupts().onInterrupt(() -> {
            action.run();
            // If the output is blocked, the process exits without the rest of it.
            boolean _ = time().awaitUninterruptibly(atMost, finished::await);
        });
    }

    /** Signals that the command has written its last output. */
    public void finished() {
        finished.countDown();
    }

    /** Prints one line of the result, and flushes. */
    public void print(String line) {
        print(List.of(line));
    }

    /** Prints sentences of the result, wrapped at the width of the terminal. */
    public void printWrapped(String sentences) {
        print(layout().lines(SanitizedText.of(sentences)));
    }

    public void print(Table table) {
        print(table.lines(layout()));
    }

    public void print(List<String> lines) {
        PrintWriter out = printsToStandardError ? environment.err() : environment.out();
        lines.forEach(out::println);
        out.flush();
    }

    /** Standard input, for a file that is given as {@code -}. */
    public InputStream standardInput() {
        return environment.in();
    }

    /** Standard output, for a result that is no text. */
    OutputStream binaryOut() {
        return environment.binaryOut();
    }

    /** Runs {@code print}, whose results go to standard error. */
    public void printToStandardError(Runnable print) {
        printsToStandardError = true;
        try {
            print.run();
        } finally {
            printsToStandardError = false;
        }
    }

    /**
     * Replaces the last line of the terminal, unless {@code --quiet} is set. Only for a terminal. Redraw an empty line
     * before the next {@link #print}.
     */
    public void redrawLine(String line) {
        if (options.quiet) {
            return;
        }
        int width = TextWidth.of(line);
        environment
                .out()
                .print("\r" + line + " ".repeat(Math.max(0, drawnWidth - width)) + (line.isEmpty() ? "\r" : ""));
        environment.out().flush();
        drawnWidth = width;
    }

    /** Prints a result: as JSON with {@code -o json}, otherwise as sentences, wrapped at the width of the terminal. */
    public void printResult(MessageOrBuilder result, String sentences) {
        printResult(result, () -> printWrapped(sentences));
    }

    /** As above, with lines such as those of a table. */
    public void printResult(MessageOrBuilder result, List<String> lines) {
        printResult(result, () -> print(lines));
    }

    /** As above, with any text. */
    public void printResult(MessageOrBuilder result, Runnable printText) {
        printResult(() -> result, printText);
    }

    /** As above, for JSON that coordctl builds itself: that loads hundreds of classes, which text doesn't need. */
    public void printResult(Supplier<MessageOrBuilder> result, Runnable printText) {
        if (json()) {
            print(MessageJson.pretty(result.get()));
        } else {
            printText.run();
        }
    }

    /** Prints a result that has no text. */
    public void printIfJson(MessageOrBuilder result) {
        printResult(result, List.of());
    }

    public void printUnlessJson(String sentences) {
        if (!json()) {
            printWrapped(sentences);
        }
    }

    /** Prints one of several results, as one line of JSON or as text. Returns false if the output is closed. */
    public boolean printEvent(Supplier<MessageOrBuilder> event, Runnable printText) {
        if (json()) {
            print(MessageJson.line(event.get()));
        } else {
            printText.run();
        }
        return !environment.out().checkError();
    }

    /** Prints a line to standard error, unless {@code --quiet} is set. */
    public void printNotice(String line) {
        if (!options.quiet) {
            printDiagnostic(line);
        }
    }

    /** Whether {@code --quiet} is given. */
    public boolean isQuiet() {
        return options.quiet;
    }

    /** Prints an error message. */
    public void printError(String text) {
        printDiagnostic("coordctl: " + SanitizedText.of(text));
    }

    /** Prints to standard error, also with {@code --quiet}. */
    public void printDiagnostic(String text) {
        for (String line : Secrets.hide(text).split("\n", -1)) {
            String words = line.stripLeading();
            String indent = line.substring(0, line.length() - words.length());
            layout().hanging(indent, words, Style.PLAIN).forEach(environment.err()::println);
        }
        environment.err().flush();
    }

    boolean debug() {
        return options.debug;
    }
}
