package dev.coordinator.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.coordinator.system.compatibility.ProgramLanguage.Launcher;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Runner of the programs in {@code src/test/programs} against a real node. They mostly wait, so several run at a time. */
final class Programs implements AutoCloseable {

    private final Path folder;
    private final Set<ProgramLanguage> languages;
    private final Map<Project, List<Path>> classPaths;
    private final TestNode node;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Semaphore starts;
    private int pools;

    /** Situation in one language. */
    record Row(Situation situation, ProgramLanguage language) {

        /** Fails unless the program has ended, and has done what its author expects. */
        void check(ProgramOutput output) {
            try {
                assertThat(output.events()).contains("closed");
                situation.check().accept(output);
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + "\n" + output.text(), e);
            }
        }

        @Override
        public String toString() {
            return "%s in %s: %s".formatted(situation.program(), language.title, situation.expectation());
        }
    }

    /** @param parallelStarts how many programs may be busy with their start at a time */
    Programs(Path folder, Set<ProgramLanguage> languages, int parallelStarts) throws IOException, InterruptedException {
        this.folder = folder;
        this.languages = languages;
        this.starts = new Semaphore(parallelStarts);
        classPaths = Project.resolve(
                languages.stream()
                        .flatMap(language -> language.project().stream())
                        .toList(),
                Publication.PRESENT,
                Files.createDirectory(folder.resolve("projects")));
        node = ClusterSpec.nodes(1).startOne(Files.createDirectory(folder.resolve("node")));
    }

    /** Returns a test for each expectation that the clients must meet. Closing the stream closes this runner. */
    Stream<DynamicTest> tests() throws IOException, InterruptedException {
        try {
            return start(rows().toList()).entrySet().stream()
                    .map(run -> dynamicTest(
                            run.getKey().toString(),
                            () -> run.getKey().check(run.getValue().get())))
                    .onClose(this::close);
        } catch (IOException | InterruptedException | RuntimeException | AssertionError failed) {
            close();
            throw failed;
        }
    }

    private Stream<Row> rows() {
        return Situation.ALL.stream()
                .flatMap(situation -> situation.languages().stream()
                        .filter(languages::contains)
                        .map(language -> new Row(situation, language)));
    }

    /** Returns when the last program has started. */
    private Map<Row, Future<ProgramOutput>> start(List<Row> rows) throws IOException, InterruptedException {
        Map<ProgramLanguage, Launcher> launchers = new EnumMap<>(ProgramLanguage.class);
        for (ProgramLanguage language : languages) {
            List<Path> classPath = language.project().map(classPaths::get).orElse(List.of());
            launchers.put(language, language.build(classPath, Files.createTempDirectory(folder, "build")));
        }
        Map<Row, Future<ProgramOutput>> runs = new LinkedHashMap<>();
        for (Row row : rows) {
            Launcher launcher = Objects.requireNonNull(launchers.get(row.language()));
            String pool = row.situation().program() + "-" + ++pools;
            starts.acquire();
            CompletableFuture<Void> started = new CompletableFuture<>();
            var _ = started.thenRun(starts::release);
            runs.put(row, threads.submit(() -> {
                try {
                    return run(row, launcher, pool, started);
                } finally {
                    started.complete(null);
                }
            }));
        }
        return runs;
    }

    private ProgramOutput run(Row row, Launcher launcher, String pool, CompletableFuture<Void> started)
            throws Exception {
        Situation.NodeStart nodeStart = row.situation().node();
        boolean usesHttp = row.language().usesHttp();
        try (Relay relay = new Relay()) {
            if (!nodeStart.refuses) {
                relay.listen();
            }
            List<String> command = new ArrayList<>(launcher.command());
            command.addAll(List.of(row.situation().program(), pool, (usesHttp ? "http://" : "") + relay.address()));
            try (Application program =
                    Application.start(command, launcher.variables(), Files.createDirectory(folder.resolve(pool)))) {
                CompletableFuture<Process> exit = program.onExit();
                await("the first calls of " + pool).until(() -> exit.isDone() || calls(program) >= nodeStart.calls);
                relay.forwardTo(usesHttp ? URI.create(node.url()).getAuthority() : node.api());
                program.awaitIdle();
                started.complete(null);
                exit.get(3, TimeUnit.MINUTES);
                return new ProgramOutput(program.output());
            }
        }
    }

    private static int calls(Application program) throws IOException {
        return new ProgramOutput(program.output()).times("called").size();
    }

    /** Also ends the programs that still run. */
    @Override
    public void close() {
        threads.shutdownNow();
        await("the end of the programs").until(threads::isTerminated);
        node.close();
    }
}
