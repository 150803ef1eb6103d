package dev.coordinator.host.service;

import com.google.common.base.Splitter;
import com.google.gson.JsonObject;
import dev.coordinator.host.group.ServiceOptions;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** A host with systemd and cgroup v2 in a folder. Its commands answer as a test has described, and change nothing. */
public final class FakeHost implements HostCommands {

    private static final Pattern TEMPLATE = Pattern.compile("\\{\\{(?:json )?([^}]+)}}");

    private final Path root;
    private final Map<String, Map<String, String>> units = new HashMap<>();
    private final Map<String, Map<String, String>> containers = new HashMap<>();
    private final Map<String, String> answers = new HashMap<>();
    private final List<String> missing = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private final Map<String, FakeProgram> programs = new HashMap<>();
    private final ManualTime time = new ManualTime().skippingSleeps();

    @FunctionalInterface
    public interface FakeProgram {
        String run(List<String> command) throws IOException;
    }

    public FakeHost(Path root) throws IOException {
        this.root = root;
        Files.createDirectories(root.resolve("run/systemd/system"));
        Files.createFile(Files.createDirectories(root.resolve("sys/fs/cgroup/init.scope"))
                .resolve("cgroup.kill"));
        set("-.slice", "ControlGroup=/");
    }

    /** Sets properties of a unit, each as {@code NAME=VALUE}. */
    public FakeHost set(String unit, String... properties) {
        put(units.computeIfAbsent(unit, any -> new TreeMap<>()), properties);
        return this;
    }

    public FakeHost addService(String unit, String... properties) {
        return set(
                        unit,
                        "Id=" + unit,
                        "LoadState=loaded",
                        "Type=simple",
                        "Slice=system.slice",
                        "TimeoutStopUSec=1min 30s")
                .set(unit, properties);
    }

    /** Adds the container web. */
    public FakeHost addContainer(String engine, String... fields) {
        Map<String, String> container = new HashMap<>();
        put(container, ".Id=" + engine, ".Name=/web", ".HostConfig.CgroupParent=coordinator-web.slice");
        put(container, ".HostConfig.AutoRemove=false", ".Config.StopTimeout=null", ".CgroupDriver=systemd");
        put(container, ".HostConfig.CgroupManager=systemd", ".HostConfig.Cgroups=default");
        put(container, fields);
        containers.put(engine, container);
        return this;
    }

    private static JsonObject asJson(Map<String, String> fields) {
        JsonObject container = new JsonObject();
        fields.forEach((path, value) -> {
            List<String> keys = Splitter.on('.').omitEmptyStrings().splitToList(path);
            JsonObject part = container;
            for (String key : keys.subList(0, keys.size() - 1)) {
                part = part.asMap().computeIfAbsent(key, _ -> new JsonObject()).getAsJsonObject();
            }
            part.addProperty(keys.getLast(), value);
        });
        return container;
    }

    private static void put(Map<String, String> values, String... assignments) {
        for (String each : assignments) {
            values.put(each.substring(0, each.indexOf('=')), each.substring(each.indexOf('=') + 1));
        }
    }

    public ManagedService service(String... options) {
        return CommandLine.populateCommand(new ServiceOptions(), options)
                .service(root, this)
                .orElseThrow()
                .inPool("orders/shop");
    }

    /** Sets the output of the commands that end with this word. */
    public FakeHost answer(String lastWord, String output) {
        answers.put(lastWord, output);
        return this;
    }

    /** Lets a function respond to the commands that contain this text. */
    public FakeHost respond(String text, FakeProgram program) {
        programs.put(text, program);
        return this;
    }

    @Override
    public ManualTime time() {
        return time;
    }

    /** Removes an image, network or volume. */
    public void prune(String name) {
        missing.add(name);
    }

    /** The lifetime has the form in which {@code ip} shows it. */
    public FakeHost addAddress(String device, String address, String lifetime) throws IOException {
        Files.createDirectories(root.resolve("sys/class/net").resolve(device));
        return answer(
                "show",
                answers.getOrDefault("show", "") + "2: " + device + "    inet " + address
                        + " scope global \\       valid_lft " + lifetime + " preferred_lft forever\n");
    }

    public void populate(String cgroup) throws IOException {
        Path folder = Files.createDirectories(root.resolve("sys/fs/cgroup").resolve(cgroup));
        Files.writeString(folder.resolve("cgroup.events"), "populated 1\nfrozen 0\n");
    }

    /** The commands that would have changed the host. */
    public List<String> changes() {
        return changes;
    }

    @Override
    public Optional<String> find(String program) {
        return Optional.of("/usr/bin/" + program);
    }

    @Override
    public String run(Duration limit, List<String> command) throws IOException {
        String last = command.get(command.size() - 1);
        if (command.contains("inspect") && !Collections.disjoint(missing, command)) {
            throw new CommandFailedException("no such object");
        }
        for (Map.Entry<String, FakeProgram> program : programs.entrySet()) {
            if (String.join(" ", command).contains(program.getKey())) {
                return program.getValue().run(command);
            }
        }
        if (answers.containsKey(last)) {
            return answers.get(last);
        }
        if (command.contains("show")) {
            return last.startsWith("--property")
                    ? "DefaultTimeoutStopUSec=1min 30s\n"
                    : units
                            .getOrDefault(last, Map.of("LoadState", "not-found", "ActiveState", "inactive"))
                            .entrySet()
                            .stream()
                            .map(property -> property + "\n")
                            .collect(Collectors.joining());
        }
        if (command.contains("--format")) {
            Map<String, String> container = containers.get(command.get(0));
            if (container == null) {
                throw new CommandFailedException(command.get(0) + " has exited with 1: no such container");
            }
            return TEMPLATE.matcher(command.get(command.indexOf("--format") + 1))
                    .replaceAll(field -> container.getOrDefault(field.group(1), ""));
        }
        if (command.containsAll(List.of("container", "inspect")) && containers.containsKey(command.get(0))) {
            return "[" + asJson(containers.get(command.get(0))) + "]";
        }
        if (!command.get(0).equals("getent")) {
            changes.add(String.join(" ", command));
        } else if (!last.equals("root")) {
            throw new CommandFailedException("getent has exited with 2");
        }
        return "";
    }
}
