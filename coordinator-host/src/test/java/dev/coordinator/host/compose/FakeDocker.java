package dev.coordinator.host.compose;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.host.service.EngineData;
import dev.coordinator.host.service.FakeHost;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.service.ServicePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Docker and Compose on a {@link FakeHost}, with the project "shop". {@code host-tests/suites/compose} has the real ones. */
public final class FakeDocker {

    public static final String UNIT = "coordinator-compose-shop.service";
    private static final String SLICE = "coordinator-shop.slice";

    private final FakeHost host;
    private final Path folder;
    private final ManagedService group;
    private final Map<String, JsonObject> containers = new TreeMap<>();
    private String imageFields = "";
    private JsonObject project = new JsonObject();

    public FakeDocker(FakeHost host, Path root) throws IOException {
        this.host = host;
        this.folder = Files.createDirectory(root.resolve("shop")).toRealPath();
        this.group = host.service("--compose=" + folder);
        Files.createFile(folder.resolve("compose.yaml"));
        host.addContainer("docker")
                .set(UNIT, "ActiveState=active", "TimeoutStartUSec=10min")
                .respond(
                        " config",
                        command -> command.contains("-q") ? "The \\\"TAG\\\" variable is not set." : config(command))
                .respond("compose.oneoff", command -> String.join("\n", containers.keySet()))
                .respond("container inspect -- ", command -> inspect(command, containers::get))
                .respond("volume inspect -- ", command -> inspect(command, name -> null))
                .respond("image inspect -- ", command -> inspect(command, this::image));
    }

    private JsonObject image(String name) {
        JsonObject image = json("{Id: 'sha256:id-" + name + "', Config: {Env: ['PATH=/bin']}}");
        merge(image, json("{" + imageFields + "}"));
        return image;
    }

    public Path folder() {
        return folder;
    }

    /** Sets the Compose file, in lenient JSON. Without a name, it is read as by Compose 1. */
    public void define(String text) {
        project = json(text);
    }

    ComposeProject inspected() throws IOException {
        return (ComposeProject)
                host.service("--compose=" + folder).inspect().members().get(0).member();
    }

    /** The periodic check of the project that {@link #started} has returned. */
    void inspectAgain() throws IOException {
        var _ = group.inspect();
    }

    ComposeProject started() throws IOException {
        ServicePlan plan = group.inspect();
        plan.start();
        return (ComposeProject) plan.members().get(0).member();
    }

    /** Lets the container of a service start now, with some fields replaced. */
    public void container(String service, String fields) {
        JsonObject container = json("""
                {Id: %1$s, Name: '/shop-%1$s-1', Image: %1$s, State: {Status: running, StartedAt: '%2$s'},
                 HostConfig: {CgroupParent: %3$s}, Config: {Env: ['PATH=/bin'], Labels: {com.docker.compose.project: shop,
                 com.docker.compose.service: %1$s, com.docker.compose.project.working_dir: '%4$s'}}}
                """.formatted(service, host.time().instant(), SLICE, folder));
        merge(container, json("{" + fields + "}"));
        containers.put(service, container);
    }

    /** The inspection of a group that {@link #started} has started, and the look that follows it. */
    void lookAgain() throws IOException {
        group.inspect().members().get(0).member().lookOutsideGate();
    }

    /** Sets the fields of all images. */
    void images(String fields) {
        imageFields = fields;
    }

    void remove(String service) {
        containers.remove(service);
    }

    private String config(List<String> command) throws IOException {
        JsonObject config = project.deepCopy();
        JsonObject services = config.getAsJsonObject("services");
        Path override = folder.resolve("compose.override.yaml");
        if (Files.exists(override) && !command.contains("--file")) {
            for (String service : EngineData.ofYaml(Files.readString(override))
                    .entries("services")
                    .keySet()) {
                if (!services.has(service)) {
                    throw new HostCommands.CommandFailedException(service + " has no image");
                }
                if (Files.readString(override).contains(SLICE)) {
                    services.getAsJsonObject(service).addProperty("cgroup_parent", SLICE);
                }
            }
        }
        if (config.has("name") && !command.contains("--profile=*")) {
            services.asMap()
                    .values()
                    .removeIf(service -> service.getAsJsonObject().has("profiles"));
        }
        return config.toString();
    }

    private static String inspect(List<String> command, Function<String, @Nullable JsonObject> objects)
            throws IOException {
        JsonArray found = new JsonArray();
        for (String name : command.subList(command.indexOf("--") + 1, command.size())) {
            found.add(Optional.ofNullable(objects.apply(name))
                    .orElseThrow(() -> new HostCommands.CommandFailedException("No such object")));
        }
        return found.toString();
    }

    private static void merge(JsonObject target, JsonObject changes) {
        changes.asMap().forEach((key, value) -> {
            if (target.get(key) instanceof JsonObject part) {
                merge(part, value.getAsJsonObject());
            } else {
                target.add(key, value);
            }
        });
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }
}
