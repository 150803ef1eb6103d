package dev.coordinator.host.guard;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Scripts and programs in the jar. They are read together, because an upgrade may replace the jar while a standby waits. */
public final class RunResources {

    public static final String CHECKPOINT_SCRIPT = text("run/checkpoint.sh");
    static final String FLOATING_IP_SCRIPT = text("guard/floating-ip");
    static final String STAND_IN_SCRIPT = text("guard/environment.sh") + text("guard/stand-in.sh");
    static final String START_SCRIPT = text("guard/environment.sh") + text("guard/start.sh");

    /** The architecture of this host, as {@code uname -m} names it. */
    static final String MACHINE = System.getProperty("os.arch", "").replace("amd64", "x86_64");

    /** Empty if the jar has no guard for this architecture. */
    static final Optional<byte[]> GUARD = read("guard/primary-guard-" + MACHINE);

    private RunResources() {}

    private static String text(String name) {
        byte[] bytes = read(name).orElseThrow(() -> new IllegalStateException(name + " is missing"));
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static Optional<byte[]> read(String name) {
        try (InputStream content = RunResources.class.getResourceAsStream("/dev/coordinator/host/" + name)) {
            return content == null ? Optional.empty() : Optional.of(content.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
