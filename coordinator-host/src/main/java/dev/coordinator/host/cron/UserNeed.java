package dev.coordinator.host.cron;

import dev.coordinator.host.startcheck.StartNeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The need for the user as whom a job runs.
 *
 * @param accounts looks up a user; throws {@link IllegalArgumentException} if no job can run as that user
 */
record UserNeed(String name, Function<String, Account> accounts) implements StartNeed {

    @Override
    public Optional<String> obstacle() {
        try {
            if (!isLocal()) {
                var _ = accounts.apply(name);
            }
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Saves the process that a full lookup needs. */
    private boolean isLocal() {
        try (Stream<String> lines = Files.lines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.startsWith(name + ":"));
        } catch (IOException | UncheckedIOException unreadable) {
            return false;
        }
    }

    @Override
    public String subject() {
        return "the user " + name;
    }

    @Override
    public boolean isCostly() {
        return true;
    }
}
