package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.coordinator.cli.bench.GrowingSite.InstanceCounts;
import dev.coordinator.cli.bench.GrowingSite.PhaseCheckIns;
import dev.coordinator.client.tls.ClientTls;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Process of a {@link GrowingSite}. One process for all clusters would need more file descriptors than many machines allow. */
final class SiteProcess implements AutoCloseable {

    private static final Gson GSON = new Gson();

    private final Process process;

    SiteProcess(Contender contender, ContenderNodes nodes) throws IOException {
        ClientTls.Own own = nodes.tls().own().orElseThrow();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xms2g",
                "-Xmx2g",
                "-cp",
                System.getProperty("java.class.path"),
                GrowingSite.class.getName(),
                contender.name(),
                nodes.tls().authorities().orElseThrow().toString(),
                own.certificate().toString(),
                own.key().toString()));
        command.addAll(nodes.addresses());
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Starts further instances, in pools of their own, and doesn't wait for them. */
    void growTo(int size) throws IOException {
        assertThat(request("grow-to " + size, InstanceCounts.class).started()).isEqualTo(size);
    }

    InstanceCounts count() throws IOException {
        return request("count", InstanceCounts.class);
    }

    PhaseCheckIns endPhase() throws IOException {
        return request("end-phase", PhaseCheckIns.class);
    }

    private <T> T request(String line, Class<T> responseType) throws IOException {
        Writer requests = process.outputWriter(StandardCharsets.UTF_8);
        requests.write(line + "\n");
        requests.flush();
        String response = process.inputReader(StandardCharsets.UTF_8).readLine();
        return GSON.fromJson(Objects.requireNonNull(response, "the process of the load has ended"), responseType);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
