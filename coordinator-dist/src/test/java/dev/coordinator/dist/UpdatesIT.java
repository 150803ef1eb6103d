package dev.coordinator.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.coordinator.dist.Unpacked.Ended;
import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Running processes need no file of Java or Coordinator any more, so no update can break them. {@code
 * host-tests/suites/updates} uses real packages.
 */
@Tag("operations")
final class UpdatesIT {

    private static final String PASSWORD = "password";

    @TempDir
    private Path scratch;

    private final List<Integer> ports = FreePorts.draw(3);
    private final Deque<Process> processes = new ArrayDeque<>();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private Unpacked product;
    private HttpsServer receiver;

    /** A copy of Java whose only authority is the receiver of the webhook. */
    @BeforeEach
    void install() throws Exception {
        product = new Unpacked(scratch);
        shell("mkdir java sockets; cp -RL \"$JAVA_HOME\"/{bin,conf,lib,release} java || test -x java/bin/java");
        shell("\"$JAVA_HOME\"/bin/keytool -genkeypair -keyalg EC -dname CN=receiver -ext san=ip:127.0.0.1"
                + " -storetype JKS -keystore keys -storepass %1$s -keypass %1$s".formatted(PASSWORD));
        shell("cp -f keys java/lib/security/cacerts; umask 077; echo whsec_$(head -c 32 /dev/zero | base64) >secret");

        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(
                KeyStore.getInstance(scratch.resolve("keys").toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        receiver = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.setHttpsConfigurator(new HttpsConfigurator(tls));
        receiver.createContext("/", exchange -> {
            events.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        receiver.start();
    }

    @AfterEach
    void stopAll() throws InterruptedException {
        for (Process process : processes) {
            stop(process);
        }
        receiver.stop(0);
    }

    @Test
    void nodeAgentRunAndCronKeepWorkingWhenTheFoldersOfJavaAndCoordinatorAreRemoved() throws Exception {
        Process node = startNode();
        Process agent =
                start("agent", "coordctl", "--endpoints=127.0.0.1:" + ports.get(0), "agent", "--sockets=sockets");
        awaitInLog("node", "event=started");
        awaitInLog("agent", "listening for gRPC");
        Files.writeString(scratch.resolve("tab"), "# name: early\n* * * * * * touch '" + scratch + "/early'\n");
        Process cron = startBehindAgent("cron", "cron", "tab", "--seconds", "--id=host");
        Process primary = startProgram("primary");
        awaitFile("primary.works");
        Process standby = startProgram("standby");
        awaitInLog("standby", "tandby");
        awaitFile("early");
        await("the end of preloading").until(() -> processes.stream().noneMatch(UpdatesIT::preloads));

        assertThat(Files.readAllLines(Path.of("/proc/" + node.pid() + "/maps")))
                .as("needrestart would restart a node with a deleted library")
                .anyMatch(line -> line.contains("libnetty_"))
                .noneMatch(line -> line.matches("\\S+ ..x. .* \\(deleted\\)"));

        shell("rm -rf java opt");

        Files.writeString(
                scratch.resolve("tab"),
                "CRON_TZ=Asia/Tokyo\n# name: late\n* * * * * * touch '" + scratch + "/late'; exit 3\n");
        awaitFile("late");
        await("the webhook").until(() -> events.stream().anyMatch(event -> event.contains("\"late\"")));
        stop(primary);
        awaitFile("standby.works");
        for (String page : List.of("/", "/console/main.js", "/openapi.json", "/metrics", "/v1/pools")) {
            try (InputStream body = URI.create("http://127.0.0.1:" + ports.get(2) + page)
                    .toURL()
                    .openStream()) {
                assertThat(body.readAllBytes()).as(page).isNotEmpty();
            }
        }
        stop(cron);
        stop(agent);
        stop(standby);
        stop(node);

        assertThat(log("primary")).doesNotContain("no node has confirmed the release");
        assertThat(log("standby")).as("its agent has stopped first").contains("no node has confirmed the release");
        for (String name : List.of("node", "agent", "cron", "primary", "standby")) {
            assertThat(log(name)).doesNotContainPattern("java\\.[\\w.]+(Error|Exception)");
        }
        assertThat(processes).allMatch(process -> process.exitValue() == 143);
    }

    private Process startNode() throws Exception {
        Files.writeString(scratch.resolve("node.yaml"), """
                node: {id: local, data_dir: "%1$s/data"}
                cluster: {id: local, nodes: [{id: local, api: "127.0.0.1:%2$d", raft: "127.0.0.1:%3$d"}]}
                http: {listen: "127.0.0.1:%4$d"}
                webhooks:
                  - {name: late, url: "https://127.0.0.1:%5$d/", secret_files: ["%1$s/secret"], events: [job_failed]}
                """.formatted(
                        scratch,
                        ports.get(0),
                        ports.get(1),
                        ports.get(2),
                        receiver.getAddress().getPort()));
        shell("opt/*/bin/coordinator-server bootstrap --config node.yaml");
        return start("node", "coordinator-server", "--config", "node.yaml");
    }

    private Process startProgram(String id) throws IOException {
        return startBehindAgent(
                id, "run", "--pool=orders", "--id=" + id, "--", "sh", "-c", "touch " + id + ".works; exec sleep 600");
    }

    private Process startBehindAgent(String name, String... arguments) throws IOException {
        String agent = "--endpoints=unix:" + scratch.resolve("sockets/api.sock");
        return start(
                name,
                "coordctl",
                Stream.concat(Stream.of(agent), Stream.of(arguments)).toArray(String[]::new));
    }

    private Process start(String name, String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("env", "-C", scratch.toString()));
        command.addAll(List.of("JAVA_HOME=" + scratch.resolve("java"), "XDG_STATE_HOME=" + scratch.resolve("state")));
        command.addAll(List.of("COORDCTL_ARCHIVE=manual", "COORDINATOR_ARCHIVE=manual"));
        command.add(product.file("bin/" + program).toString());
        command.addAll(List.of(arguments));
        Process process = product.start(scratch.resolve(name + ".log"), command.toArray(String[]::new));
        processes.push(process);
        return process;
    }

    private static void stop(Process process) throws InterruptedException {
        process.destroy();
        if (!process.waitFor(40, SECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }

    private static boolean preloads(Process process) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).equals("preloader\n")) {
                    return true;
                }
            }
            return false;
        } catch (IOException threadHasEnded) {
            return true;
        }
    }

    private void shell(String commands) throws Exception {
        Ended ended = product.run("bash", "-ec", "cd \"$0\"; " + commands, scratch.toString());
        assertThat(ended.status()).as(ended.output()).isZero();
    }

    private void awaitFile(String name) {
        await(name)
                .untilAsserted(() -> assertThat(scratch.resolve(name))
                        .as("cron has logged: %s", log("cron"))
                        .exists());
    }

    private void awaitInLog(String name, String text) {
        await(text).untilAsserted(() -> assertThat(log(name)).contains(text));
    }

    private String log(String name) throws IOException {
        return Files.readString(scratch.resolve(name + ".log"));
    }
}
