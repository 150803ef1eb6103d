package dev.coordinator.host.cron;

import dev.coordinator.job.internal.JobLabels;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Convention whether the comments of Ansible, Puppet and Chef name the jobs of a crontab. Releases up to 1.1.0 ignore
 * them. It decides for the lines for which the cluster's records don't: see {@link CrontabReader}.
 *
 * <p>All hosts must agree on it, or a new job runs in two pools. The operator's option counts first, then the primary of
 * the hosts' pool, then this host's earlier convention.
 */
final class JobNaming {

    private final boolean isAutomatic;
    private final Consumer<Boolean> memory;

    private boolean usesToolNames;
    private boolean followsOtherHost;

    /**
     * @param option as the operator has decided; empty: automatically
     * @param earlier the convention without an option
     * @param memory receives the convention, and each change
     */
    JobNaming(Optional<Boolean> option, boolean earlier, Consumer<Boolean> memory) {
        this.isAutomatic = option.isEmpty();
        this.memory = memory;
        this.usesToolNames = option.orElse(earlier);
        memory.accept(usesToolNames);
    }

    boolean usesToolNames() {
        return usesToolNames;
    }

    boolean isAutomatic() {
        return isAutomatic;
    }

    boolean followsOtherHost() {
        return followsOtherHost;
    }

    /**
     * Takes the convention of another host. Returns whether that is a change, after which the crontab must be read again.
     *
     * @param labels of the primary of the hosts' pool. Until it has read its crontab, they don't show its convention
     */
    boolean follow(Map<String, String> labels) {
        followsOtherHost = isAutomatic && labels.containsKey(JobLabels.FILE);
        return followsOtherHost && change(labels.containsKey(JobLabels.TOOL_NAMES));
    }

    /** Notes that a line with the comment of a tool has a derived name. Returns whether that changes the convention. */
    boolean noteDerivedName() {
        return !followsOtherHost && change(false);
    }

    private boolean change(boolean uses) {
        boolean isChange = uses != usesToolNames;
        if (isChange) {
            usesToolNames = uses;
            memory.accept(uses);
        }
        return isChange;
    }
}
