package dev.coordinator.cli.daemon.cron;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.job.internal.JobLabels;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decision whether the comments of Ansible, Puppet and Chef name the jobs of a crontab. Releases up to 1.1.0 ignore them.
 *
 * <p>All hosts must agree on it, or each job runs in two pools. So it never depends on the text of the crontab, which
 * differs during a deployment. The operator's option counts first, then the primary of the hosts' pool, then this host's
 * earlier decision.
 *
 * <p>Its file in the state directory has the decision in the first line, and then the names whose records must stay.
 */
final class JobNaming {

    private static final String TOOL = "tool";
    private static final String DERIVED = "derived";

    private final Optional<Boolean> option;
    private final Path file;
    private final Consumer<String> alerts;

    /** Names that jobs had here before this host followed another one. Only the operator may delete their records. */
    private final Set<String> formerNames = new TreeSet<>();

    private boolean usesToolNames;
    private boolean isChangeUnreported;

    /**
     * @param option as the operator has decided; empty: automatically
     * @param byDefault the decision if the file has none
     */
    JobNaming(Optional<Boolean> option, boolean byDefault, Path file, Consumer<String> alerts) {
        this.option = option;
        this.file = file;
        this.alerts = alerts;
        List<String> saved = option.isPresent() ? List.of() : load();
        usesToolNames =
                saved.isEmpty() ? option.orElse(byDefault) : saved.get(0).equals(TOOL);
        saved.stream().skip(1).forEach(formerNames::add);
        if (saved.isEmpty()) {
            save();
        }
    }

    boolean usesToolNames() {
        return usesToolNames;
    }

    boolean isAutomatic() {
        return option.isEmpty();
    }

    boolean keepsRecordOf(String name) {
        return formerNames.contains(name);
    }

    /**
     * Takes the decision of another host. Returns whether that is a change, after which the crontab must be read again.
     *
     * @param labels of the primary of the hosts' pool. Until it has read its crontab, they don't show its decision
     * @param earlierNames of the jobs that this host has had
     */
    boolean follow(Map<String, String> labels, Collection<String> earlierNames) {
        if (option.isPresent()
                || !labels.containsKey(JobLabels.FILE)
                || labels.containsKey(JobLabels.TOOL_NAMES) == usesToolNames) {
            return false;
        }
        usesToolNames = !usesToolNames;
        formerNames.addAll(earlierNames);
        isChangeUnreported = true;
        save();
        return true;
    }

    /** Notes the names that the jobs have now. */
    void noteNames(Set<String> names) {
        if (formerNames.removeAll(names)) {
            save();
        }
        if (isChangeUnreported && !formerNames.isEmpty()) {
            alerts.accept("Another host runs the jobs " + (usesToolNames ? "with" : "without")
                    + " the names of Ansible, Puppet or Chef. This host follows it, so that no job runs twice. The records"
                    + " and pauses under the former names stay, but don't apply. To return to them, restart all hosts with"
                    + " --tool-names=" + !usesToolNames + ".");
        }
        isChangeUnreported = false;
    }

    /** Returns the lines of the file; none if it is missing or damaged. */
    private List<String> load() {
        try {
            List<String> lines = Files.isRegularFile(file) ? Files.readAllLines(file) : List.of();
            return !lines.isEmpty() && Set.of(TOOL, DERIVED).contains(lines.get(0)) ? lines : List.of();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    private void save() {
        String text = Stream.concat(Stream.of(usesToolNames ? TOOL : DERIVED), formerNames.stream())
                .collect(Collectors.joining("\n", "", "\n"));
        try {
            DurableFiles.writeAtomically(file, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            if (isAutomatic()) {
                alerts.accept("Can't write " + file + " (" + e + "). If comments of Ansible, Puppet or Chef are in the"
                        + " crontab, give --tool-names=" + usesToolNames + " at the next start.");
            }
        }
    }
}
