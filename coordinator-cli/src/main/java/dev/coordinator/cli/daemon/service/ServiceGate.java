package dev.coordinator.cli.daemon.service;

import java.nio.file.Path;

/**
 * Gate of a unit: a permanent rule of systemd that refuses every start unless a file in {@code /run} exists. The guard
 * writes that file for the time of the lease.
 *
 * @param unit a service, or the slice of a container
 */
public record ServiceGate(String unit) {

    /** The folder of the file. It also exists on a standby, so that a container can mount it. */
    public String folder() {
        return "/run/coordctl/" + unit.replace("\\", "_");
    }

    /** The file, which has the variables of the lease. */
    public String lease() {
        return folder() + "/lease";
    }

    /** The file of the rule. It must be in {@code /etc}: one in {@code /run} would be missing at a boot. */
    public String ruleFile() {
        return "/etc/systemd/system/" + unit + (isSlice() ? "" : ".d/zz-coordctl-gate.conf");
    }

    public Path ruleFileIn(Path root) {
        return root.resolve(ruleFile().substring(1));
    }

    /** Returns the text of the rule for a subject such as "mosquitto.service". */
    public String rule(String subject) {
        String header = "# Lets " + subject
                + " start only while this host is its primary. Remove it with coordctl uninstall.\n";
        return header + (isSlice() ? sliceRule(subject) : serviceRule());
    }

    private boolean isSlice() {
        return unit.endsWith(".slice");
    }

    private String sliceRule(String subject) {
        return """
                [Unit]
                Description=Gate of %s
                AssertPathExists=%s
                """.formatted(subject, lease());
    }

    private String serviceRule() {
        return """
                [Unit]
                ConditionPathExists=%1$s

                [Service]
                # Newer versions of systemd skip conditions at an automatic restart. The + leaves the sandbox of the service.
                # The status is a rare one, because SuccessExitStatus= would open the gate for a usual one.
                ExecCondition=+/bin/sh -c "test -e %1$s || exit 173"
                # Without the -, systemd would skip ExecStop= once the file is gone.
                EnvironmentFile=-%1$s
                """.formatted(lease());
    }

    UnsafeServiceException notLoaded(String subject) {
        return new UnsafeServiceException(
                "systemd has not loaded the gate of " + subject + ", so that can start without the lease",
                "Run 'coordctl install' again, and check that no other file overrides " + ruleFile());
    }
}
