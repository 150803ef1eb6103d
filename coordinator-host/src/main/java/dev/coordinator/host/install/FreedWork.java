package dev.coordinator.host.install;

import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.ListedContainer;
import dev.coordinator.host.service.UnitProperties;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The units and containers that lose their gate. Nothing may start them afterwards, because another host may be primary. */
final class FreedWork {

    private final HostPlan plan;
    private final HostCommands commands;
    private final Set<String> units = new TreeSet<>();
    private final Set<String> disabled = new HashSet<>();
    private final List<String> undoCommands = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    FreedWork(HostPlan plan, HostCommands commands) {
        this.plan = plan;
        this.commands = commands;
    }

    /** Plans the steps that must precede the removal of these rules, which are given by their units. */
    void keepFromStarting(Map<String, String> rules) throws IOException {
        for (Map.Entry<String, String> rule : rules.entrySet()) {
            String unit = rule.getKey();
            if (unit.endsWith(".slice")) {
                turnOffRestarts(unit);
            } else if (rule.getValue().endsWith(GatedUnit.DROP_IN)) {
                units.add(unit);
                for (String trigger :
                        UnitProperties.of(commands, unit, "TriggeredBy").words("TriggeredBy")) {
                    disable(trigger);
                }
                disable(unit);
            }
        }
    }

    private void disable(String unit) throws IOException {
        UnitProperties now = UnitProperties.of(commands, unit, "UnitFileState,SourcePath");
        boolean isEnabled =
                now.is("UnitFileState", "enabled") || now.get("SourcePath").startsWith("/etc/init.d/");
        if (isEnabled && disabled.add(unit)) {
            // systemctl also removes the link to a unit whose file lies elsewhere.
            Path link = plan.path(GatedUnit.FOLDER + unit);
            String name = Files.isSymbolicLink(link) ? link.toRealPath().toString() : unit;
            plan.run("Disable " + unit, "systemctl", "disable", "--now", "--", unit);
            undoCommands.add("sudo systemctl enable --now " + name);
        }
    }

    /** It must be possible to uninstall a container whose engine is broken, or is a Podman that can't change the policy. */
    private void turnOffRestarts(String slice) throws InterruptedIOException {
        for (ContainerEngine engine : ContainerEngine.values()) {
            if (commands.find(engine.program()).isPresent()) {
                attempt(slice, () -> {
                    for (ListedContainer container : ListedContainer.of(engine, commands)) {
                        if (container.slice().equals(slice)) {
                            turnOffRestarts(engine, container.name());
                        }
                    }
                });
            }
        }
    }

    private void turnOffRestarts(ContainerEngine engine, String container) throws IOException {
        String policy = commands.run(engine.command(
                        "container", "inspect", "--format", "{{.HostConfig.RestartPolicy.Name}}", container))
                .strip();
        if (List.of("", "no").contains(policy) || (engine == ContainerEngine.PODMAN && !restartsAtBoot())) {
            return;
        }
        plan.add(
                "Turn off the restart policy of the container " + container,
                () -> attempt(container, () -> {
                    commands.run(engine.command("update", "--restart=no", container));
                    undoCommands.add("sudo " + engine.program() + " update --restart=" + policy + " " + container);
                }));
    }

    /** Podman has no daemon that would. */
    private boolean restartsAtBoot() throws IOException {
        return UnitProperties.of(commands, "podman-restart.service", "UnitFileState")
                .is("UnitFileState", "enabled");
    }

    private void attempt(String subject, HostPlan.HostAction action) throws InterruptedIOException {
        try {
            action.run();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            failures.add("A restart policy may start " + subject + " at a boot, beside the primary: " + e.getMessage()
                    + ". Remove the container, or its policy.");
        }
    }

    /** Names what can still start it. Call it after the steps. */
    List<String> warnings() throws IOException {
        List<String> warnings = new ArrayList<>(failures);
        for (String unit : units) {
            UnitProperties now = UnitProperties.of(commands, unit, "WantedBy,RequiredBy,UpheldBy");
            List<String> starters = now.words("WantedBy", "RequiredBy", "UpheldBy").stream()
                    .filter(other -> !units.contains(other))
                    .toList();
            if (!starters.isEmpty()) {
                warnings.add(String.join(", ", starters) + " can still start " + unit
                        + " beside the primary. Disable that, or run: sudo systemctl mask " + unit);
            }
        }
        return warnings;
    }

    /** Says how to undo the steps. Call it after them. */
    Optional<String> advice() {
        if (undoCommands.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "This work has no lease any more, so it was disabled. If no other host runs it, enable it with: "
                        + String.join("; ", undoCommands));
    }
}
