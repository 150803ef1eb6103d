package dev.coordinator.system.harness;

import com.google.common.base.Suppliers;
import dev.coordinator.common.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The archive of a release, unpacked as users install it.
 *
 * @param root has the launch scripts where a checkout has them, so it can take the place of one
 * @param archive from which it was unpacked
 */
public record InstalledRelease(Path root, Path archive) {

    private static final Supplier<InstalledRelease> PRESENT = Suppliers.memoize(() -> {
        try {
            Path folder = Path.of("target", "installed").toAbsolutePath();
            DurableFiles.deleteRecursively(folder);
            return unpack(ServerProcess.THIS_RELEASE, folder).withClassArchives();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    });

    /** The release under test: the installed archive in long runs, and otherwise the checkout. */
    public static Path underTest() {
        return Boolean.getBoolean("installed") ? PRESENT.get().root() : ServerProcess.THIS_RELEASE;
    }

    /** The folder with the launch scripts of a checkout. Those of this release are the ones {@link #underTest}. */
    public static Path scriptsOf(Path checkout) {
        return (checkout.equals(ServerProcess.THIS_RELEASE) ? underTest() : checkout).resolve("deploy/bin");
    }

    /** Unpacks the archive that the build of a checkout has made. */
    public static InstalledRelease unpack(Path checkout, Path folder) throws IOException {
        return unpackArchive(archiveOf(checkout), folder);
    }

    public static InstalledRelease unpackArchive(Path archive, Path folder) throws IOException {
        Path home = Files.createDirectories(folder.resolve("deploy"));
        run(
                Map.of(),
                "tar",
                "-xzf",
                archive.toString(),
                "--no-same-owner",
                "--strip-components=1",
                "-C",
                home.toString());
        return new InstalledRelease(folder, archive);
    }

    private static Path archiveOf(Path checkout) throws IOException {
        Path folder = checkout.resolve("coordinator-dist/target");
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> archives =
                    files.filter(file -> file.toString().endsWith(".tar.gz")).toList();
            if (archives.size() != 1) {
                throw new IOException("expected one archive in " + folder + ", but found " + archives
                        + "; run: mvn clean package -DskipTests");
            }
            return archives.get(0);
        }
    }

    /** Creates at once the class archives that the programs otherwise create soon after their first start. */
    public InstalledRelease withClassArchives() throws IOException {
        run(Map.of("COORDINATOR_ARCHIVE", "make"), script("coordinator-server").toString());
        run(Map.of("COORDCTL_ARCHIVE", "make"), script("coordctl").toString());
        return this;
    }

    public Path script(String name) {
        return root.resolve("deploy/bin").resolve(name);
    }

    /** Not by {@link ClusterFixture}, whose initialization waits for this class. */
    private static void run(Map<String, String> environment, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(List.of(command) + " failed: " + output);
        }
    }
}
