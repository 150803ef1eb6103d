package dev.coordinator.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Release whose nodes a benchmark runs. */
public enum MeasuredRelease {
    /** The checkout that {@code -Dupgrade.from} names. */
    EARLIER,
    PRESENT;

    private static final String EARLIER_CHECKOUT = System.getProperty("upgrade.from", "");

    /** Release 1.1.0 and earlier ones create no class archives. A later one must be measured with them. */
    private static final String WITHOUT_CLASS_ARCHIVES = "coordinator-(0\\..*|1\\.[01]\\.0.*)";

    /** This release, after the earlier one if that is given. */
    public static List<MeasuredRelease> available() {
        return EARLIER_CHECKOUT.isEmpty() ? List.of(PRESENT) : List.of(EARLIER, PRESENT);
    }

    public Path checkout() {
        assertThat(available())
                .as("-Dupgrade.from, a built checkout of an earlier release")
                .contains(this);
        return this == EARLIER ? Path.of(EARLIER_CHECKOUT) : ServerProcess.THIS_RELEASE;
    }

    /** Installs its archive, and returns it as it is some minutes after an installation. */
    public InstalledRelease install(Path folder) throws IOException {
        InstalledRelease installed = InstalledRelease.unpack(checkout(), folder);
        boolean createsArchives =
                !String.valueOf(installed.archive().getFileName()).matches(WITHOUT_CLASS_ARCHIVES);
        return createsArchives ? installed.withClassArchives() : installed;
    }
}
