package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clients in other languages can be installed from a clone, without a network. */
@FullTier("runs pip and npm")
@Tag("integration")
final class ClientPackagesTest {

    private static final Path CLIENTS =
            Path.of("..", "clients").toAbsolutePath().normalize();

    @TempDir
    Path folder;

    @Test
    void pipInstallsThePythonPackage() throws Exception {
        InstalledTools.require("python3");
        Optional<String> python = Stream.of("python3", "/usr/bin/python3")
                .filter(each -> run(each, "-c", "import setuptools, wheel, pip").exitValue() == 0)
                .findFirst();
        InstalledTools.require(python.isPresent(), "Python with pip, setuptools and wheel");
        // pip writes into the folder that it installs from.
        for (String file : List.of("pyproject.toml", "coordinator")) {
            assertThat(run("cp", "-r", CLIENTS.resolve("python").resolve(file).toString(), ".")
                            .exitValue())
                    .isZero();
        }

        succeed(
                python.orElseThrow(),
                "-m",
                "pip",
                "install",
                "--no-build-isolation",
                "--no-index",
                "--target",
                "installed",
                ".");

        assertThat(folder.resolve("installed/coordinator/py.typed")).exists();
        succeed("env", "PYTHONPATH=installed", "python3", "-c", "from coordinator import Lease, Member, Superseded");
    }

    @Test
    void npmInstallsTheNodePackage() throws Exception {
        InstalledTools.require("npm");
        Files.writeString(folder.resolve("package.json"), "{\"type\": \"module\"}");

        succeed(
                "npm",
                "install",
                "--offline",
                "--install-links",
                CLIENTS.resolve("node").toString());

        assertThat(Files.isSymbolicLink(folder.resolve("node_modules/coordinator-client")))
                .isFalse();
        assertThat(folder.resolve("node_modules/coordinator-client/index.d.ts")).exists();
        Files.writeString(
                folder.resolve("a.js"),
                "import { Member, SupersededError } from 'coordinator-client';\nnew Member('pool', 'a');\n");
        succeed("node", "a.js");
        succeed("node", "-e", "new (require('coordinator-client').Member)('pool', 'a')");
    }

    private void succeed(String... command) throws IOException {
        assertThat(run(command).exitValue())
                .as(Files.readString(folder.resolve("output")))
                .isZero();
    }

    private Process run(String... command) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("output").toFile());
            builder.environment()
                    .put("npm_config_cache", folder.resolve("npm-cache").toString());
            builder.environment().put("PIP_NO_CACHE_DIR", "1");
            Process process = builder.start();
            if (!process.waitFor(2, TimeUnit.MINUTES)) {
                process.destroyForcibly().waitFor();
            }
            return process;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(String.join(" ", command), e);
        }
    }
}
