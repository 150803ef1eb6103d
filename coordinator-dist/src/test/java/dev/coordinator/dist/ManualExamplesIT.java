package dev.coordinator.dist;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the examples of the manual, as they are written, against nodes of the installed archive. Absolute paths, hosts
 * and ports are mapped to those of the test. {@code <!-- example: EXPECTATION -->} marks an example:
 *
 * <ul>
 *   <li>{@code ends}, {@code ends with 0 or 1}: its exit status
 *   <li>{@code ends and prints "TEXT"}: status 0, and its output
 *   <li>{@code prints "TEXT"}: it keeps running, so the test stops it after this output
 * </ul>
 */
@Timeout(value = 5, unit = java.util.concurrent.TimeUnit.MINUTES)
@Tag("operations")
final class ManualExamplesIT {

    private static final Path DOCS = Path.of("..", "docs");
    private static final Pattern EXAMPLE = Pattern.compile(
            "<!-- example: (ends|ends with 0 or 1|(?:ends and )?prints \"[^\"]+\") -->\\n *```sh\\n(.*?)```",
            Pattern.DOTALL);

    /** Marks an example of this test, or names the tested source file with which another test compares the code. */
    private static final String TESTED =
            "<!-- (example: .+|\\w+\\.java: \\w+|\\S+\\.(py|mjs|java|go)|host-tests/suites/\\w+) -->\\n\\z";

    /** Pages whose first example needs a package manager, a container engine, Helm or Maven. These have their own tests. */
    private static final Set<String> TESTED_ELSEWHERE =
            Set.of("install.md", "containers.md", "kubernetes.md", "three-machines.md");

    private static final Pattern ABSOLUTE =
            Pattern.compile("(?<![\\w.:/~-])/(?=opt|usr/local|etc/coordinator|backups)");

    @TempDir
    private static Path scratch;

    private static Unpacked product;
    private static final List<Process> NODES = new ArrayList<>();
    private static Path root;
    private static int apiPort;
    private static int httpPort;
    private static int httpsPort;
    private static int dnsPort;

    @BeforeAll
    static void start() throws Exception {
        product = new Unpacked(scratch);
        root = scratch.resolve("root");
        for (String folder : List.of("opt", "usr/local/bin", "usr/local/share", "etc/coordinator", "backups")) {
            Files.createDirectories(root.resolve(folder));
        }
        List<Integer> free = FreePorts.draw(7);
        apiPort = free.get(0);
        httpPort = free.get(1);
        httpsPort = free.get(2);
        dnsPort = free.get(3);
        NODES.add(product.start(
                scratch.resolve("nodes.log"),
                product.file("bin/coordinator-server").toString(),
                "dev",
                "--api-port=" + apiPort,
                "--raft-port=" + free.get(4),
                "--http-port=" + httpPort,
                "--dns-port=" + dnsPort));
        startSecuredNode(free.get(5), free.get(6));
        awaitSuccess("coordctl status");
    }

    /** Starts the node that examples reach by {@code https}. It has TLS and an access file in /etc/coordinator. */
    private static void startSecuredNode(int api, int raft) throws IOException, InterruptedException {
        Path etc = root.resolve("etc/coordinator");
        Files.writeString(etc.resolve("access.yaml"), """
                principals:
                  - {name: ops, certificates: ["URI:urn:coordinator:client:ops"]}
                grants:
                  - {to: [ops], may: [read], pools: ["*"]}
                """);
        Path config = Files.writeString(
                etc.resolve("coordinator.yaml"), """
                node: {id: n1, data_dir: "%2$s"}
                cluster:
                  id: manual
                  nodes: [{id: n1, api: "127.0.0.1:%3$s", raft: "127.0.0.1:%4$s"}]
                http: {listen: "127.0.0.1:%5$s"}
                api:
                  access: "%1$s/access.yaml"
                  tls:
                    certificate: "%1$s/tls/n1.crt"
                    key: "%1$s/tls/n1.key"
                    client_ca: "%1$s/tls/ca.crt"
                    client_auth: optional
                """.formatted(etc, root.resolve("data"), api, raft, httpsPort));
        Unpacked.Ended prepared = run("""
                coordctl certs /etc/coordinator/tls --node n1=127.0.0.1 --client ops
                coordinator-server bootstrap --config /etc/coordinator/coordinator.yaml
                """, "ends");
        assertThat(prepared.status()).as(prepared.output()).isZero();
        NODES.add(product.start(
                scratch.resolve("nodes.log"),
                product.file("bin/coordinator-server").toString(),
                "--config=" + config));
        awaitSuccess("cd /etc/coordinator/tls; coordctl status --ca ca.crt --cert ops.crt --key ops.key"
                + " --endpoints 127.0.0.1:" + api);
    }

    private static void awaitSuccess(String script) throws IOException, InterruptedException {
        Unpacked.Ended ended = run(script, "ends");
        for (int attempt = 0; attempt < 60 && ended.status() != 0; attempt++) {
            assertThat(NODES).as(Files.readString(scratch.resolve("nodes.log"))).allMatch(Process::isAlive);
            ended = run(script, "ends");
        }
        assertThat(ended.status()).as(ended.output()).isZero();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        NODES.forEach(Process::destroy);
        for (Process node : NODES) {
            if (!node.waitFor(40, SECONDS)) {
                node.destroyForcibly().waitFor();
            }
        }
    }

    record Example(String page, String expectation, String script) {
        @Override
        public String toString() {
            return page;
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void exampleWorks(Example example) throws Exception {
        for (String tool : List.of("curl", "openssl", "dig", "python3")) {
            if (example.script().contains(tool + " ")) {
                InstalledTools.require(tool);
            }
        }

        Unpacked.Ended ended = run(example.script(), example.expectation());

        assertThat(ended.status())
                .as("%s: %s", example.page(), ended.output())
                .isIn(example.expectation().endsWith("0 or 1") ? List.of(0, 1) : List.of(0));
        if (example.expectation().contains("prints")) {
            assertThat(ended.output()).contains(expectedText(example.expectation()));
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void pageStartsWithATestedExample(Path page) throws IOException {
        String text = Files.readString(page);
        assertThat(text).contains("```");
        String introduction = text.substring(0, text.indexOf("```"));

        assertThat(introduction).doesNotContain("\n## ");
        if (!TESTED_ELSEWHERE.contains(page.getFileName().toString())) {
            assertThat(introduction).containsPattern(TESTED);
        }
        assertThat(EXAMPLE.matcher(text).replaceAll(""))
                .as("a marked example that this test doesn't run")
                .doesNotContain("<!-- example");
    }

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(DOCS.resolve("concepts.md")));
        for (String folder : List.of("guide", "operate")) {
            try (Stream<Path> files = Files.list(DOCS.resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
            }
        }
        return pages;
    }

    static List<Example> examples() throws IOException {
        List<Example> examples = new ArrayList<>();
        List<Path> pages = new ArrayList<>(pages());
        pages.add(DOCS.resolve("reference/http-details.md"));
        pages.add(DOCS.resolve("reference/job-protocol.md"));
        for (Path page : pages) {
            for (MatchResult found :
                    EXAMPLE.matcher(Files.readString(page)).results().toList()) {
                examples.add(new Example(DOCS.relativize(page).toString(), found.group(1), found.group(2)));
            }
        }
        return examples;
    }

    private static String expectedText(String expectation) {
        return expectation.substring(expectation.indexOf('"') + 1, expectation.length() - 1);
    }

    /** Runs a script until it exits or has printed the expected text. */
    private static Unpacked.Ended run(String script, String expectation) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory(scratch, "example");
        Files.createSymbolicLink(home.resolve(product.archive().getFileName()), product.archive());
        Files.createSymbolicLink(home.resolve("clients"), product.file("clients"));
        String mapped = ABSOLUTE.matcher(script.replace("VERSION", product.version()))
                .replaceAll(root + "/")
                .replace("-o coordinator", "-o $(id -u)")
                .replace("localhost:7400", "127.0.0.1:" + apiPort)
                .replaceAll("http://[\\w.]+:7402", "http://127.0.0.1:" + httpPort)
                .replaceAll("https://[\\w.]+:7402", "https://127.0.0.1:" + httpsPort)
                .replace("-p 7453", "-p " + dnsPort);
        Path output = home.resolve("output.txt");
        Process process = product.start(
                output,
                "env",
                "-C",
                home.toString(),
                "PATH=" + root.resolve("usr/local/bin") + ":" + product.file("bin") + ":" + System.getenv("PATH"),
                "COORDCTL_ENDPOINTS=127.0.0.1:" + apiPort,
                "XDG_STATE_HOME=" + home,
                "bash",
                "-euo",
                "pipefail",
                "-c",
                "exec 2>&1\n" + mapped);
        if (expectation.startsWith("prints ")) {
            String text = expectedText(expectation);
            boolean printed = false;
            for (int look = 0; look < 300 && !printed && process.isAlive(); look++) {
                process.waitFor(200, java.util.concurrent.TimeUnit.MILLISECONDS);
                printed = Files.readString(output).contains(text);
            }
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            process.waitFor(20, SECONDS);
            return new Unpacked.Ended(printed ? 0 : -1, Files.readString(output));
        }
        if (!process.waitFor(90, SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
            return new Unpacked.Ended(-1, "did not end: " + Files.readString(output));
        }
        return new Unpacked.Ended(process.exitValue(), Files.readString(output));
    }
}
