package dev.coordinator.host.compose;

import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;

/**
 * Stopped containers from an earlier version of a project. A standby never gets the {@code up} that would remove them. It clears
 * those that block a start, or that Docker would start by {@code restart: always}. The others stay, and so do all volumes.
 */
record LeftoverContainers(ComposeOverride files, String slice, HostCommands commands) {

    private static final ContainerEngine DOCKER = ContainerEngine.DOCKER;

    /** A failure prevents no start. If a container is still in the way, Compose says so. */
    void clear() throws InterruptedIOException {
        try {
            clearEach();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException slowDocker) {
            // The next start tries again.
        }
    }

    private void clearEach() throws IOException {
        ComposeConfig config = files.config();
        List<ProjectContainer> stopped = ProjectContainer.ofAllProjects(commands).stream()
                .filter(each -> !each.isUp())
                .toList();
        for (ProjectContainer container : stopped) {
            boolean hasLabel = container.hasLabelOf(config);
            boolean isOwn = hasLabel ? container.belongsTo(config) : container.isFrom(config.folder());
            if (!container.isIn(slice) && !(hasLabel && isOwn)) {
                continue;
            }
            boolean blocks = config.startedServices().stream()
                    .filter(service -> !(hasLabel && service.equals(container.service())))
                    .anyMatch(service ->
                            config.service(service).text("container_name").equals(container.name()));
            // At its own restart, Docker would start the earlier version beside the present one.
            boolean returns = isOwn && container.startsWithDocker();
            if ((blocks || returns) && !(hasLabel && isDefined(container.service()))) {
                run(DOCKER.command("rm", container.id()));
            } else if (blocks) {
                // Compose finds it by its labels, and gives its anonymous volumes to its successor.
                run(DOCKER.command(
                        "rename", container.id(), container.name() + "-" + ContainerEngine.shortId(container.id())));
            }
        }
    }

    private boolean isDefined(String service) throws IOException {
        return files.config().services().contains(service)
                || files.withAllProfiles().services().contains(service);
    }

    private void run(List<String> command) throws IOException {
        try {
            commands.run(command);
        } catch (HostCommands.CommandFailedException changedSince) {
            // The others can still be cleared.
        }
    }
}
