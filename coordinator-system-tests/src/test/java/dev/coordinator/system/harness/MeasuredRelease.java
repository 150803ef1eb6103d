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
        return InstalledRelease.unpack(checkout(), folder).withClassArchives();
    }
}
