package dev.coordinator.host.service;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Container of this host, running or not. Without Compose, the last three components are empty.
 *
 * @param folder of its project
 * @param service its name within the project
 */
public record ListedContainer(String name, String slice, String folder, String project, String service) {

    private static final String FORMAT = "{{.Name}}\t{{.HostConfig.CgroupParent}}" + label("project.working_dir")
            + label("project") + label("service");

    private static String label(String name) {
        return "\t{{index .Config.Labels \"com.docker.compose." + name + "\"}}";
    }

    public static List<ListedContainer> of(ContainerEngine engine, HostCommands commands) throws IOException {
        List<ListedContainer> found = new ArrayList<>();
        for (String id :
                commands.run(engine.command("ps", "--all", "--quiet")).lines().toList()) {
            try {
                List<String> fields = Splitter.on('\t')
                        .trimResults()
                        .splitToList(commands.run(engine.command("container", "inspect", "--format", FORMAT, id)));
                found.add(new ListedContainer(
                        fields.get(0).replaceFirst("^/", ""),
                        fields.get(1),
                        fields.get(2),
                        fields.get(3),
                        fields.get(4)));
            } catch (HostCommands.CommandFailedException removed) {
                // It has gone since it was listed.
            }
        }
        return found;
    }

    boolean belongsWith(ListedContainer other) {
        return !equals(other) && (slice.equals(other.slice) || (!project.isEmpty() && project.equals(other.project)));
    }
}
