package dev.coordinator.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chromium with the root that {@code coordctl setup} writes for browsers. All names lead to loopback. */
@Tag("integration")
final class BrowserRootIT {

    /** On the page of {@code openssl s_server}. */
    private static final String OPENED = "Ciphers supported";

    private final List<Process> processes = new ArrayList<>();
    private final Path folder;
    private final SetupCluster cluster;

    BrowserRootIT(@TempDir Path folder) {
        this.folder = folder;
        this.cluster = new SetupCluster(folder);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        cluster.stop();
    }

    @Test
    void theConsoleOpensAndNoOtherSiteOfTheSameKey() throws Exception {
        cluster.install(1, "--alias=console.example");
        Path limited = homeThatTrusts("browser-ca.pem");
        Path unlimited = homeThatTrusts("ca.crt");

        for (String host : List.of("127.0.0.1", "console.example")) {
            assertThat(open(limited, host + ":" + cluster.httpPort(1))).contains("Coordinator</title>");
        }
        for (String host : List.of("bank.example", "below.console.example", "127.0.0.2")) {
            String site = host + ":" + serve(host);
            assertThat(open(unlimited, site)).as(host).contains(OPENED);
            assertThat(open(limited, site)).as(host).doesNotContain(OPENED).contains("ERR_CERT_");
        }
    }

    /** Starts a server whose certificate the CA's key has signed for this host, and returns its port. */
    private int serve(String host) throws IOException {
        Path pki = Files.createDirectory(folder.resolve(host));
        for (String file : List.of("ca.crt", "ca.key")) {
            Files.copy(cluster.file("pki/" + file), pki.resolve(file));
        }
        SetupCluster.succeeds(SetupCluster.run(Stream.of("certs", pki.toString(), "--node=site=" + host)));
        int port = FreePorts.draw();
        String address = (host.startsWith("127.") ? host : "127.0.0.1") + ":" + port;
        start(pki, "openssl", "s_server", "-www", "-accept", address, "-cert", "site.crt", "-key", "site.key");
        await("the server of " + host)
                .until(() -> Files.readString(pki.resolve("output")).contains("ACCEPT"));
        return port;
    }

    private Path homeThatTrusts(String root) throws IOException, InterruptedException {
        Path home = folder.resolve("home-" + root);
        Files.createDirectories(home.resolve(".pki/nssdb"));
        String file = cluster.file("pki/" + root).toString();
        run(home, "certutil", "-d", "sql:.pki/nssdb", "-N", "--empty-password");
        run(home, "certutil", "-d", "sql:.pki/nssdb", "-A", "-t", "C,,", "-n", "root", "-i", file);
        return home;
    }

    /** Returns the page, and the browser's messages. */
    private String open(Path home, String site) throws IOException, InterruptedException {
        return run(
                home,
                "chromium",
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-proxy-server",
                "--host-resolver-rules=MAP *.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 127.0.0.2",
                "--user-data-dir=profile",
                "--dump-dom",
                "https://" + site + "/");
    }

    private String run(Path home, String... command) throws IOException, InterruptedException {
        assertThat(start(home, command).waitFor(2, TimeUnit.MINUTES))
                .as(command[0])
                .isTrue();
        return Files.readString(home.resolve("output"));
    }

    private Process start(Path home, String... command) throws IOException {
        List<String> whole = new ArrayList<>(List.of(command));
        whole.set(0, InstalledTools.require(command[0]).toString());
        ProcessBuilder builder = new ProcessBuilder(whole)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output").toFile());
        Stream.of("HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME", "XDG_DATA_HOME")
                .forEach(place -> builder.environment().put(place, home.toString()));
        Process process = builder.start();
        processes.add(process);
        return process;
    }
}
