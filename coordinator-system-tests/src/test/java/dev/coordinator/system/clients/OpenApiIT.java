package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The OpenAPI description is valid for an independent tool, and a client generated from it checks in. */
@Tag("integration")
final class OpenApiIT {

    private static final Path CLIENT = Path.of("src", "test", "openapi");
    private static final Path DESCRIPTION =
            Path.of("..", "coordinator-gateway", "src/main/resources/dev/coordinator/gateway/http", "openapi.json");

    @TempDir
    Path folder;

    private Path packages = Path.of("");

    @BeforeEach
    void requireTools() {
        InstalledTools.require("node");
        for (String name : List.of("@redocly/cli", "openapi-typescript", "typescript", "openapi-fetch")) {
            packages = InstalledTools.requireNpmPackage(name);
        }
    }

    @Test
    void independentValidatorAcceptsTheDescription() throws Exception {
        Path description = Files.copy(DESCRIPTION, folder.resolve("openapi.json"));

        run(tool("redocly").toString(), "lint", "--extends=spec", description.toString());
    }

    @Test
    void validatorRejectsABrokenDescription() throws Exception {
        String broken = Files.readString(DESCRIPTION).replaceFirst("\"responses\"", "\"answers\"");
        Path description = Files.writeString(folder.resolve("openapi.json"), broken);

        assertThat(end(tool("redocly").toString(), "lint", "--extends=spec", description.toString()))
                .isNotZero();
    }

    @Test
    void generatedClientChecksIn() throws Exception {
        for (String file : List.of("package.json", "tsconfig.json", "check-in.ts")) {
            Files.copy(CLIENT.resolve(file), folder.resolve(file));
        }
        Files.createSymbolicLink(folder.resolve("node_modules"), packages);
        run(
                tool("openapi-typescript").toString(),
                DESCRIPTION.toAbsolutePath().toString(),
                "-o",
                folder.resolve("api.d.ts").toString());
        run(tool("tsc").toString(), "--project", folder.toString());

        try (TestNode node = ClusterSpec.embedded("dev-node").startOne(folder)) {
            String program = folder.resolve("out").resolve("check-in.js").toString();
            // The program doesn't repeat a check-in that a stalled node refuses.
            await().atMost(Duration.ofMinutes(2))
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() -> run("node", program, node.url()));

            assertThat(node.rest()
                            .read("/v1/pools/generated/instances/a")
                            .getAsJsonObject("instance")
                            .get("role")
                            .getAsString())
                    .isEqualTo("ROLE_PRIMARY");
        }
    }

    private Path tool(String name) {
        return packages.resolve(".bin").resolve(name);
    }

    private void run(String... command) throws IOException, InterruptedException {
        assertThat(end(command))
                .as(() -> Arrays.toString(command) + ": " + output())
                .isZero();
    }

    private String output() {
        try {
            return Files.readString(folder.resolve("said"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private int end(String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(List.of(command)))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("said").toFile());
        builder.environment().put("REDOCLY_TELEMETRY", "off");
        builder.environment().put("REDOCLY_SUPPRESS_UPDATE_NOTICE", "true");
        Process process = builder.start();
        if (!process.waitFor(2, TimeUnit.MINUTES)) {
            process.destroyForcibly().waitFor();
        }
        return process.exitValue();
    }
}
