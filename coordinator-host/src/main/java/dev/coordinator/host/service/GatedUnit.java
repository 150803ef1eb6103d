package dev.coordinator.host.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Unit of systemd with a permanent rule that refuses every start while its {@link ServiceGate} is shut.
 *
 * @param subject what it runs, for people
 * @param cgroup empty for a timer or socket
 * @param isOnDemand whether a timer or socket starts it
 * @param definition text of its unit file, if coordctl provides that
 */
public record GatedUnit(
        String name, String subject, Optional<Path> cgroup, boolean isOnDemand, Optional<String> definition) {

    /** The rules must be in {@code /etc}: one in {@code /run} would be missing at a boot. */
    public static final String FOLDER = "/etc/systemd/system/";

    public static final String DROP_IN = "zz-coordctl-gate.conf";

    public static GatedUnit slice(String name, String subject, CgroupTree cgroups) {
        return new GatedUnit(name, subject, Optional.of(cgroups.ofSlice(name)), false, Optional.empty());
    }

    public static GatedUnit provided(String name, String subject, String definition, CgroupTree cgroups) {
        return new GatedUnit(
                name, subject, Optional.of(cgroups.ofService("system.slice", name)), false, Optional.of(definition));
    }

    public String ruleFile() {
        return FOLDER + name + (isProvided() ? "" : ".d/" + DROP_IN);
    }

    /** Whether the file of the rule is the whole unit. */
    public boolean isProvided() {
        return isSlice() || definition.isPresent();
    }

    public boolean holdsAddress() {
        return name.startsWith(FloatingAddress.UNIT_PREFIX);
    }

    private boolean isSlice() {
        return name.endsWith(".slice");
    }

    private boolean isService() {
        return name.endsWith(".service");
    }

    public boolean hasProcess() {
        return cgroup.filter(CgroupTree::hasProcess).isPresent();
    }

    /** The first line of a rule, by which {@code install} recognizes it. */
    public static String header(String subject) {
        return "# Lets " + subject + " start only while this host is its primary. Remove it with coordctl uninstall.\n";
    }

    /**
     * Returns the text of the rule.
     *
     * @param explanation a file that {@code systemctl status} names
     * @param after the units that stop after this one
     */
    public String rule(ServiceGate gate, String explanation, List<String> after) {
        // An engine would take a slice that a condition has skipped for one that has started.
        String check = isSlice() ? "Description=Gate of " + subject + "\nAssertPathExists=" : "ConditionPathExists=";
        return header(subject) + definition.orElse("") + "[Unit]\n" + check + gate.lease() + "\nDocumentation=file:"
                + explanation + "\n" + (after.isEmpty() ? "" : "After=" + String.join(" ", after) + "\n")
                + (isService() ? serviceRule(gate) : "");
    }

    private static String serviceRule(ServiceGate gate) {
        return """

                [Service]
                # Newer versions of systemd skip conditions at an automatic restart. The + leaves the sandbox of the service.
                # The status is a rare one, because SuccessExitStatus= would open the gate for a usual one.
                ExecCondition=+/bin/sh -c "test -e %1$s || exit 173"
                # The first file has the last lease, for ExecStop=. Without the -, systemd would skip that once the second is gone.
                EnvironmentFile=-%2$s
                EnvironmentFile=-%1$s
                """.formatted(gate.lease(), gate.variables());
    }

    /** @throws UnsafeServiceException unless systemd has loaded the rule */
    void requireRule(ServiceGate gate, Path root, HostCommands commands) throws IOException {
        UnitProperties loaded = UnitProperties.of(commands, name, "ExecCondition,FragmentPath,DropInPaths");
        if (!(isService() ? loaded.get("ExecCondition").contains(gate.lease()) : isInLoadedFile(gate, root, loaded))) {
            throw new UnsafeServiceException(
                    "systemd has not loaded the gate of " + subject + ", so that can start without the lease",
                    "Run 'coordctl install' again, and check that no other file overrides " + ruleFile());
        }
    }

    /** systemd shows no conditions and assertions, only the files that it has loaded. */
    private boolean isInLoadedFile(ServiceGate gate, Path root, UnitProperties loaded) throws IOException {
        Path file = root.resolve(ruleFile().substring(1));
        return loaded.words(isSlice() ? "FragmentPath" : "DropInPaths").contains(ruleFile())
                && Files.exists(file)
                && Files.readAllLines(file)
                        .contains((isSlice() ? "Assert" : "Condition") + "PathExists=" + gate.lease());
    }
}
