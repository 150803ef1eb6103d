package dev.coordinator.host.cron;

import dev.coordinator.common.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** File in the state directory whose first line is this host's {@link JobNaming}. Release 1.2.0 reads it too. */
record NamingFile(Path path) {

    private static final String TOOL = "tool";
    private static final String DERIVED = "derived";

    /** Returns whether the host has used the names of tools; empty if the file is missing or damaged. */
    Optional<Boolean> load() {
        try {
            return Files.isRegularFile(path)
                    ? Files.readAllLines(path).stream()
                            .findFirst()
                            .filter(Set.of(TOOL, DERIVED)::contains)
                            .map(TOOL::equals)
                    : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    void save(boolean usesToolNames, Consumer<String> alerts) {
        if (load().equals(Optional.of(usesToolNames))) {
            return;
        }
        try {
            DurableFiles.writeAtomically(
                    path, ((usesToolNames ? TOOL : DERIVED) + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            alerts.accept("Can't write " + path + " (" + e + "). If comments of Ansible, Puppet or Chef are in the"
                    + " crontab, give --tool-names=" + usesToolNames + " at the next start.");
        }
    }
}
