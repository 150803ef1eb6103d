package dev.coordinator.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * Programs that some tests need. Where one is not installed, its tests are skipped. With {@code -Dtools=required}, as
 * {@code .ci/run} sets it, they fail.
 */
public final class InstalledTools {

    private static final Path NPM_PACKAGES =
            Path.of("target", "openapi-tools", "node_modules").toAbsolutePath();

    private InstalledTools() {}

    /** Path of a program. Call this before the test starts anything. */
    public static Path require(String program) {
        // Not every user has /usr/sbin in PATH, where Debian installs HAProxy and nginx.
        return Stream.concat(Stream.of(System.getenv("PATH").split(":")), Stream.of("/usr/sbin"))
                .map(folder -> Path.of(folder).resolve(program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> missing(program));
    }

    /** Skips the test if something else is missing. */
    public static void require(boolean isInstalled, String tool) {
        if (!isInstalled) {
            var _ = missing(tool);
        }
    }

    private static Path missing(String program) {
        return "required".equals(System.getProperty("tools"))
                ? Assertions.fail(program + " is not installed")
                : Assumptions.abort(program + " is not installed; .ci/run installs it");
    }

    /** Folder with this npm package. */
    public static Path requireNpmPackage(String name) {
        return Files.isDirectory(NPM_PACKAGES.resolve(name)) ? NPM_PACKAGES : missing("the npm package " + name);
    }
}
