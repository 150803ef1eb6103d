package dev.coordinator.host.startcheck;

import java.util.Optional;

/** The need for a directory in which a program starts. */
public record DirectoryNeed(String directory, FileAccess access) implements StartNeed {

    @Override
    public Optional<String> obstacle() {
        return access.obstacleToEnter(directory).map(reason -> subject() + " " + reason);
    }

    @Override
    public String subject() {
        return "the directory " + directory;
    }
}
