package dev.coordinator.host.compose;

import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ListedContainer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What an operator must know before a project is installed. */
final class ProjectWarnings {

    private final ComposeConfig config;
    private final Path folder;
    private final String slice;
    private final HostCommands commands;
    private final Set<String> warnings = new LinkedHashSet<>();

    ProjectWarnings(ComposeConfig config, String slice, HostCommands commands) {
        this.config = config;
        this.folder = config.folder().path();
        this.slice = slice;
        this.commands = commands;
    }

    List<String> collect(ComposeProgram compose) throws IOException {
        List<ProjectContainer> containers = ProjectContainer.of(config, commands);
        addList(
                "These variables are empty, because the project doesn't get those of your shell",
                compose.unsetVariables(),
                "Set them in " + folder.resolve(".env") + ".");
        addList(
                "These services have a pull_policy that replaces their image at a start",
                ImageUpdates.servicesOf(config),
                "So a failover can change their version. To prevent that, remove pull_policy.");
        Map<String, String> images = ProjectImages.of(config, commands).ids();
        containers.forEach(container -> addReplacement(container, images));
        addStrangers();
        return List.copyOf(warnings);
    }

    private void addList(String finding, Collection<String> names, String advice) {
        if (!names.isEmpty()) {
            warnings.add(finding + ": " + String.join(", ", names) + ". " + advice);
        }
    }

    private void addReplacement(ProjectContainer container, Map<String, String> images) {
        if (!container.folder().isEmpty() && !config.folder().isAt(container.folder())) {
            warnings.add("Compose takes the containers of " + container.folder() + " for those of " + folder
                    + ", because both projects have the name " + container.project()
                    + ". To keep them apart, set COMPOSE_PROJECT_NAME in its file .env.");
        }
        String present = container.data().text("Config", "Image");
        String wanted = config.service(container.service()).text("image");
        String id = ContainerEngine.shortId(container.data().text("Image"));
        boolean isRenamed = !wanted.equals(present);
        boolean isReplaced = !images.getOrDefault(container.service(), id).equals(id);
        if (container.isUp() && !wanted.isEmpty() && (isRenamed || isReplaced)) {
            warnings.add("The container " + container.name() + " has the image " + present + ", and gets "
                    + (isRenamed ? wanted : "another version of it") + " at its next start.");
        }
    }

    private void addStrangers() throws IOException {
        ListedContainer.of(ContainerEngine.DOCKER, commands).stream()
                .filter(container -> config.folder().isAt(container.folder())
                        || container.slice().equals(slice))
                .filter(container -> !config.startedServices().contains(container.service())
                        || !config.project().orElse(container.project()).equals(container.project()))
                .forEach(container ->
                        warnings.add("The container " + container.name() + " doesn't move with the project " + folder
                                + ", and may be stopped with it. If it is left from an earlier version, remove it with 'docker rm'. To include it, add it to the Compose file."
                                + " If you start the project with options, set"
                                + " COMPOSE_PROFILES, COMPOSE_FILE or COMPOSE_PROJECT_NAME in its file .env."));
    }
}
