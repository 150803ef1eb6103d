package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.InstalledRelease;
import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;

/** The release that {@code -Dupgrade.from} names and this one, each as it is some minutes after its installation. */
record ComparedReleases(InstalledRelease earlier, InstalledRelease present) {

    /** Release 1.1.0 and earlier ones create no class archives. A later one must be measured with them. */
    private static final String WITHOUT_CLASS_ARCHIVES = "coordinator-(0\\..*|1\\.[01]\\.0.*)";

    static ComparedReleases install(Path folder) throws IOException {
        String checkout = System.getProperty("upgrade.from", "");
        assertThat(checkout)
                .as("-Dupgrade.from, a built checkout of an earlier release")
                .isNotEmpty();
        InstalledRelease earlier = InstalledRelease.unpack(Path.of(checkout), folder.resolve("earlier"));
        boolean createsArchives =
                !String.valueOf(earlier.archive().getFileName()).matches(WITHOUT_CLASS_ARCHIVES);
        return new ComparedReleases(
                createsArchives ? earlier.withClassArchives() : earlier,
                InstalledRelease.unpack(ServerProcess.THIS_RELEASE, folder.resolve("present"))
                        .withClassArchives());
    }
}
