package dev.coordinator.cli.daemon.service;

import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.text.SanitizedText;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that name a systemd service or a container. */
public final class ServiceOptions {

    /** With this length, the names of the gate and of coordctl's own unit stay within systemd's limit of 255. */
    private static final int MAX_NAME = 200;

    private static final Pattern UNIT = Pattern.compile("\\w[\\w:.@\\\\-]*");
    private static final Pattern CONTAINER = Pattern.compile("\\p{Alnum}[\\w.-]*");

    private static final Pattern UNIT_TYPE =
            Pattern.compile(".*\\.(service|socket|target|timer|path|mount|automount|swap|slice|scope|device)");

    @Option(
            names = "--unit",
            order = 2,
            paramLabel = "UNIT",
            description = "A systemd service, such as mosquitto.service.")
    @Nullable
    private String unit;

    @Option(names = "--container", order = 2, paramLabel = "NAME", description = "A container of Docker or Podman.")
    @Nullable
    private String container;

    @Option(
            names = "--engine",
            order = 2,
            paramLabel = "docker|podman",
            description = "The engine of the container. Default: the one that has it.")
    @Nullable
    private String engine;

    /**
     * Returns the service that the options name. It doesn't look at the host yet.
     *
     * @param root of the file system
     */
    public Optional<ManagedService> service(Path root, HostCommands commands) {
        if (unit != null && container != null) {
            throw new UsageException("Give either --unit or --container.");
        }
        if (engine != null && container == null) {
            throw new UsageException("--engine needs --container.");
        }
        if (container != null) {
            requireName("--container", container, CONTAINER, "letters, digits and _.-");
            return Optional.of(new EngineContainer(
                    container, Optional.ofNullable(engine).map(ServiceOptions::engineNamed), root, commands));
        }
        return Optional.ofNullable(unit).map(given -> {
            requireName("--unit", given, UNIT, "letters, digits and _:.@\\-");
            return new SystemdUnit(UNIT_TYPE.matcher(given).matches() ? given : given + ".service", root, commands);
        });
    }

    private static void requireName(String option, String name, Pattern form, String characters) {
        if (name.length() > MAX_NAME || !form.matcher(name).matches()) {
            throw new UsageException(option + " must be a name of at most " + MAX_NAME + " " + characters
                    + " that begins with a letter or digit, not '" + SanitizedText.of(name) + "'.");
        }
    }

    private static ContainerEngine engineNamed(String name) {
        return Arrays.stream(ContainerEngine.values())
                .filter(each -> each.program().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        new UsageException("--engine must be docker or podman, not '" + SanitizedText.of(name) + "'."));
    }
}
