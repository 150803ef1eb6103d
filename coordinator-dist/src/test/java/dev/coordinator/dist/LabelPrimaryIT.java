package dev.coordinator.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.ShellSetting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sidecar that labels the primary's pod, with an API server and a {@code coordctl run} that the test plays. */
@Tag("integration")
final class LabelPrimaryIT {

    private static final Path SCRIPT =
            Path.of("../deploy/kubernetes/label-primary").toAbsolutePath().normalize();
    private static final String PODS = "/api/v1/namespaces/shop/pods";
    private static final String LIST = "GET " + PODS
            + "?pretty=false&includeObject=None&labelSelector=app=reports,coordinator.dev/role=primary Bearer s3cret ";
    private static final String SET = patch("reports-7", "\"primary\"");
    private static final String REMOVE = patch("reports-7", "null");

    /** Starts the program. Once the pod has its label, runs the probe, and ends the program as at the end of a lease. */
    private static final String COORDCTL = """
            #!/bin/bash -p
            PATH=/usr/bin:/bin
            echo "$@" >"${0%/*}/arguments"
            while [[ $1 != -- ]]; do shift; done
            shift
            setsid "$@" &
            until [[ -e ${0%/*}/labelled ]] || ((SECONDS > 50)); do sleep 0.01; done
            "$1" "$2" "$3" --ready
            probe=$?
            kill -s "$SIGNAL" -- -$!
            wait $!
            status=$?
            flock --wait 50 "$TMPDIR/label-primary.lock" true
            exit $((probe + status))
            """;

    @TempDir
    private Path folder;

    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private volatile Predicate<String> fails = request -> false;
    private volatile String labelledPods = "";
    private String signal = "TERM";
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        // The tests count requests, so none may time out because the machine pauses.
        install("curl", "#!/bin/sh\nexec %s \"$@\" --max-time 50\n".formatted(InstalledTools.require("curl")));
        install("coordctl", COORDCTL);
        Files.writeString(folder.resolve("token"), "s3cret");
        Files.writeString(folder.resolve("namespace"), "shop");
        Files.createFile(folder.resolve("ca.crt"));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void podHasTheLabelOnlyWhileTheProgramRuns() throws Exception {
        fails = this::isFirst;

        assertExits(0, "--pool=reports", "--id=reports-7");

        assertThat(requests).containsExactly(REMOVE, REMOVE, LIST, LIST, SET, LIST, SET, REMOVE);
        assertThat(folder.resolve("arguments")).content().startsWith("run --pool=reports --id=reports-7 -- ");
    }

    @Test
    void podGetsTheLabelOnlyAfterTheLastPrimaryHasLostIt() throws Exception {
        String removeOther = patch("reports-3", "null");
        labelledPods = "{\"cells\":[\"reports-3\",\"2/2\",\"Running\"],\"object\":null}";
        fails = request -> request.equals(removeOther) && isFirst(request);

        assertExits(0, "--pool=reports");

        assertThat(requests).containsExactly(REMOVE, LIST, removeOther, LIST, removeOther, SET, REMOVE);
    }

    @Test
    void podIsNotReadyWhileItHasTheLabelWithoutTheLease() throws Exception {
        signal = "KILL";
        assertExits(137, "--pool=reports");
        requests.clear();
        fails = this::isFirst;

        assertExits(22, "--ready");
        assertExits(0, "--ready");
        assertExits(0, "--ready");

        assertThat(requests).as("a late request may still set the label").containsExactly(REMOVE, REMOVE, REMOVE);

        requests.clear();
        fails = request -> false;
        Files.setLastModifiedTime(folder.resolve("label-primary.set"), FileTime.fromMillis(0));
        assertExits(0, "--ready");
        assertExits(0, "--ready");
        assertThat(requests).containsExactly(REMOVE);
    }

    @Test
    void podIsNotReadyWhileItTriesToRemoveTheLabel() throws Exception {
        fails = REMOVE::equals;
        Process holder = launch("--hold");
        try {
            await().until(() -> requests.contains(SET));
            holder.destroy();
            await().until(() -> requests.contains(REMOVE));

            assertExits(22, "--ready");
        } finally {
            holder.destroyForcibly().waitFor();
        }
    }

    @Test
    void podThatCannotGetTheLabelGivesUpTheLease() throws Exception {
        fails = SET::equals;

        assertExits(1, "--hold");

        assertThat(requests).filteredOn(SET::equals).hasSize(10);
    }

    private void install(String program, String script) throws IOException {
        Files.writeString(folder.resolve(program), script);
        Files.setPosixFilePermissions(folder.resolve(program), PosixFilePermissions.fromString("rwx------"));
    }

    private static String patch(String pod, String value) {
        return "PATCH %s/%s Bearer s3cret {\"metadata\":{\"labels\":{\"coordinator.dev/role\":%s}}}"
                .formatted(PODS, pod, value);
    }

    private boolean isFirst(String request) {
        return requests.stream().filter(request::equals).count() == 1;
    }

    private void respond(HttpExchange exchange) throws IOException {
        String request = String.join(
                " ",
                exchange.getRequestMethod(),
                exchange.getRequestURI().getSchemeSpecificPart(),
                exchange.getRequestHeaders().getFirst("Authorization"),
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        requests.add(request);
        boolean failed = fails.test(request);
        try (exchange) {
            exchange.sendResponseHeaders(failed ? 503 : 200, 0);
            exchange.getResponseBody().write(("{\"rows\":[" + labelledPods + "]}").getBytes(StandardCharsets.UTF_8));
        }
        if (!failed && request.equals(SET)) {
            Files.createFile(folder.resolve("labelled"));
        }
    }

    private Process launch(String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(SCRIPT.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile());
        builder.command().addAll(List.of(arguments));
        Map<String, String> environment = builder.environment();
        environment.putAll(ShellSetting.all(folder)); // None of them may matter.
        environment.put("PATH", folder + ":" + environment.get("PATH"));
        environment.put("TMPDIR", folder.toString());
        environment.put("SIGNAL", signal);
        environment.put("POD_NAME", "reports-7");
        environment.put("POD_SELECTOR", "app=reports");
        environment.put("KUBERNETES_SERVICE_HOST", "fd00::1");
        environment.put("KUBERNETES_SERVICE_ACCOUNT", folder.toString());
        environment.put(
                "KUBERNETES_API", "http://127.0.0.1:" + server.getAddress().getPort());
        return builder.start();
    }

    private void assertExits(int status, String... arguments) throws Exception {
        Process process = launch(arguments);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue())
                .as(Files.readString(folder.resolve("log")))
                .isEqualTo(status);
    }
}
