package dev.coordinator.recipes;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Node for an integration test, on free ports of loopback. It needs only the JDK, so you can copy it. */
public final class RealNode implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final int apiPort;
    private final int httpPort;
    private final Process process;

    private RealNode(String program, Path folder, Path log) throws IOException {
        int raftPort;
        try (ServerSocket api = freePort();
                ServerSocket http = freePort();
                ServerSocket raft = freePort()) {
            apiPort = api.getLocalPort();
            httpPort = http.getLocalPort();
            raftPort = raft.getLocalPort();
        }
        ProcessBuilder builder = new ProcessBuilder(
                program,
                "dev",
                "--lease-ttl=5s",
                "--api-port=" + apiPort,
                "--http-port=" + httpPort,
                "--raft-port=" + raftPort,
                "--data=" + folder.resolve("node"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /**
     * Returns when the node serves clients.
     *
     * @param program path of {@code coordinator-server}
     * @param folder for the node's data and log
     */
    public static RealNode start(String program, Path folder) throws IOException, InterruptedException {
        Path log = folder.resolve("node.log");
        RealNode node = new RealNode(program, folder, log);
        boolean isReady = false;
        try {
            long began = System.nanoTime();
            while (!node.respondsWith200("/readyz")) {
                if (node.process.waitFor(100, TimeUnit.MILLISECONDS)
                        || System.nanoTime() - began > PATIENCE.toNanos()) {
                    throw new IOException("the node did not start: " + Files.readString(log));
                }
            }
            isReady = true;
            return node;
        } finally {
            if (!isReady) {
                node.close();
            }
        }
    }

    /** For the Java client and {@code coordinator.endpoints}. */
    public String endpoint() {
        return "127.0.0.1:" + apiPort;
    }

    /** For the HTTP API and {@code COORDINATOR_URLS}. */
    public String url() {
        return "http://127.0.0.1:" + httpPort;
    }

    public boolean isPrimary(String pool, String instance) {
        return respondsWith200("/v1/pools/" + pool + "/instances/" + instance + ":primary");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private boolean respondsWith200(String path) {
        try {
            HttpURLConnection request =
                    (HttpURLConnection) URI.create(url() + path).toURL().openConnection();
            request.setReadTimeout(5000);
            try {
                return request.getResponseCode() == 200;
            } finally {
                request.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    private static ServerSocket freePort() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }
}
