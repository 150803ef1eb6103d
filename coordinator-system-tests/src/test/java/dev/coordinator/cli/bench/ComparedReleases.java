package dev.coordinator.cli.bench;

import dev.coordinator.system.harness.InstalledRelease;
import dev.coordinator.system.harness.MeasuredRelease;
import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;

/** The release that {@code -Dupgrade.from} names and this one, each as it is some minutes after its installation. */
record ComparedReleases(InstalledRelease earlier, InstalledRelease present) {

    /** Release 1.1.0 and earlier ones create no class archives. A later one must be measured with them. */
    private static final String WITHOUT_CLASS_ARCHIVES = "coordinator-(0\\..*|1\\.[01]\\.0.*)";

    static ComparedReleases install(Path folder) throws IOException {
        return new ComparedReleases(
                installEarlier(folder.resolve("earlier")),
                InstalledRelease.unpack(ServerProcess.THIS_RELEASE, folder.resolve("present"))
                        .withClassArchives());
    }

    static InstalledRelease installEarlier(Path folder) throws IOException {
        InstalledRelease earlier = InstalledRelease.unpack(MeasuredRelease.EARLIER.checkout(), folder);
        boolean createsArchives =
                !String.valueOf(earlier.archive().getFileName()).matches(WITHOUT_CLASS_ARCHIVES);
        return createsArchives ? earlier.withClassArchives() : earlier;
    }
}
