package dev.coordinator.host.install;

import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.compose.ProjectChanges;
import dev.coordinator.host.compose.ProjectMounts;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Planner of the steps of an installation that only a project of Compose needs. */
final class ProjectSteps {

    private final HostPlan plan;
    private final HostCommands commands;
    private final ComposeProject project;
    private final ProjectOptions options;
    private final ProjectChanges changes;

    ProjectSteps(HostPlan plan, HostCommands commands, ComposeProject project, ProjectOptions options)
            throws IOException {
        this.plan = plan;
        this.commands = commands;
        this.project = project;
        this.options = options;
        this.changes =
                project.changes(plan.read(GatedUnit.FOLDER + project.unit()).isPresent());
    }

    static String dropInOf(String unit) {
        return GatedUnit.FOLDER + unit + ".d/coordctl-start.conf";
    }

    /** These steps come first: if one fails, the application still runs. */
    void prepare() throws IOException {
        project.requireGateInFiles();
        for (String image : project.imagesToPull()) {
            plan.run(
                    "Pull the image " + image, ComposeProject.pullCommand(image).toArray(String[]::new));
        }
        project.outdatedOverride().ifPresent(file -> plan.add("Write " + file, project::updateOverride));
    }

    /** Writes what the start waits for, and for how long. Returns whether that is a change. */
    boolean writeDropIn() throws IOException {
        if (options.keepsInstalled()) {
            return false;
        }
        List<String> paths = project.storage().paths();
        String mounts = mountLines("Wants", options.required(paths)) + mountLines("After", paths);
        String timeout = options.startTimeout()
                .map(limit -> "[Service]\nTimeoutStartSec=" + limit.toSeconds() + "\n")
                .orElse("");
        return plan.write(dropInOf(project.unit()), UnitSettings.HEADER + "[Unit]\n" + mounts + timeout);
    }

    private static String mountLines(String key, List<String> paths) {
        return paths.stream()
                .flatMap(ProjectMounts::unitsOf)
                .distinct()
                .map(unit -> key + "=" + unit + "\n")
                .collect(Collectors.joining());
    }

    /** For an installation that starts the project again. */
    void requireConsent() throws IOException {
        Set<String> differences = options.acceptsChanges() ? Set.of() : changes.differences();
        if (!differences.isEmpty()) {
            throw new UnsafeServiceException(
                    "The installation would change " + project.subject() + ": "
                            + SanitizedText.of(String.join("; ", differences)),
                    "Nothing was changed. Compose will run as root, without your options and variables. Write ~ and $HOME"
                            + " as full paths, and put variables, COMPOSE_PROJECT_NAME and COMPOSE_FILE into the file .env."
                            + " If the change is intended, add --accept-changes");
        }
    }

    /** Compose ignores the override file if it is given {@code -f}. Such a unit would then run the project on a standby too. */
    void requireNoOtherStarter() throws IOException {
        List<String> starters = project.needsOverride()
                ? ProjectStarter.of(project, plan, commands).stream()
                        .filter(ProjectStarter::choosesFiles)
                        .map(ProjectStarter::unit)
                        .toList()
                : List.of();
        if (!starters.isEmpty()) {
            throw new UnsafeServiceException(
                    String.join(", ", starters) + " also runs Compose for " + project.subject()
                            + ", and can start it without the gate",
                    "Nothing was changed. Give each service the line 'cgroup_parent: "
                            + project.slice().orElseThrow()
                            + "'. Or run 'sudo systemctl disable --now " + String.join(" ", starters)
                            + "' first; if that runs 'down', the containers lose their anonymous volumes");
        }
    }

    void createContainers() throws IOException {
        project.requireFittingCompose();
        plan.risk(changes.risks());
        runAll("Stop the containers with the former name of " + project.subject(), changes.retirement());
        plan.add(
                "Create the containers of " + project.subject(),
                () -> project.createContainers(HostPlan.COMMAND_LIMIT));
    }

    /** For a standby that stays as it is otherwise. Docker would start such containers at a boot. */
    void replaceUngatedContainers() throws IOException {
        if (project.hasUngatedContainer()) {
            createContainers();
        }
    }

    private void runAll(String description, List<List<String>> all) {
        if (!all.isEmpty()) {
            plan.add(description, () -> {
                for (List<String> command : all) {
                    commands.run(HostPlan.COMMAND_LIMIT, command);
                }
            });
        }
    }
}
