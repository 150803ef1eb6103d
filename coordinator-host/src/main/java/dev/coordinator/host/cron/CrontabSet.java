package dev.coordinator.host.cron;

import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.run.RunLog;
import dev.coordinator.host.run.SupervisedJob.JobSpec;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What {@code coordctl cron} runs: one crontab, or those of a directory. A job's key is its name, and in a directory
 * {@code FILE/NAME}. So its pool is the prefix, a slash, and its key.
 */
final class CrontabSet {

    /** The key of the crontab that is given as a file. */
    private static final String ONLY_FILE = "";

    private final Optional<CrontabDirectory> directory;
    private final JobSpecs specs;
    private final RunLog log;
    private final Time time;
    private final SortedMap<String, FollowedCrontab> files = new TreeMap<>();

    /** Files that the last listing lacked. An editor may replace a file in two steps, so it takes two listings to remove one. */
    private final Set<String> absent = new HashSet<>();

    private final SortedMap<String, HostProblem> unusableNames = new TreeMap<>();

    private Optional<HostProblem> directoryProblem = Optional.empty();
    private List<String> loggedWarnings = List.of();

    private CrontabSet(Optional<CrontabDirectory> directory, JobSpecs specs, RunLog log, Time time) {
        this.directory = directory;
        this.specs = specs;
        this.log = log;
        this.time = time;
    }

    static CrontabSet ofFile(CrontabFile file, JobSpecs specs, RunLog log, Time time) {
        CrontabSet set = new CrontabSet(Optional.empty(), specs, log, time);
        set.files.put(ONLY_FILE, new FollowedCrontab(file, specs, log));
        return set;
    }

    static CrontabSet ofDirectory(CrontabDirectory directory, JobSpecs specs, RunLog log, Time time) {
        return new CrontabSet(Optional.of(directory), specs, log, time);
    }

    /** Reads what has changed. Returns whether any jobs were replaced. */
    boolean refresh(FollowedCrontab.Reader reader, boolean evenIfUnchanged) {
        boolean hasChanged = directory.isPresent() && followDirectory(directory.get());
        if (directoryProblem.isPresent()) {
            return false;
        }
        boolean hasNewVariables = specs.options().systemVariables().refresh();
        for (Map.Entry<String, FollowedCrontab> file : files.entrySet()) {
            if (!absent.contains(file.getKey())) {
                hasChanged |= file.getValue().refresh(reader, evenIfUnchanged || hasNewVariables);
            }
        }
        return hasChanged;
    }

    /** Returns whether a file was removed. */
    private boolean followDirectory(CrontabDirectory folder) {
        CrontabDirectory.Listing listing;
        try {
            listing = folder.list();
        } catch (IllegalArgumentException e) {
            String text = folder.path().toAbsolutePath().normalize() + ": " + e.getMessage();
            if (directoryProblem.isEmpty()) {
                log.alert(SanitizedText.of(text) + ". Nothing has changed.");
            }
            directoryProblem = Optional.of(unreadable(text));
            return false;
        }
        directoryProblem = Optional.empty();
        listing.warnings().stream()
                .filter(warning -> !loggedWarnings.contains(warning))
                .forEach(warning -> log.report(SanitizedText.of(folder.path() + ": " + warning) + "."));
        loggedWarnings = listing.warnings();
        listing.crontabs().forEach(name -> follow(name, folder.path().resolve(name)));
        unusableNames.keySet().retainAll(listing.crontabs());
        listing.crontabs().forEach(absent::remove);
        boolean hasRemoved = files.keySet().removeAll(absent);
        absent.clear();
        absent.addAll(files.keySet());
        listing.crontabs().forEach(absent::remove);
        return hasRemoved;
    }

    private void follow(String name, Path file) {
        if (files.containsKey(name) || unusableNames.containsKey(name)) {
            return;
        }
        try {
            files.put(name, new FollowedCrontab(new CrontabFile(file, true, time), specs.forFile(name), log));
        } catch (IllegalArgumentException tooLong) {
            String text =
                    file.toAbsolutePath().normalize() + ": its name can't be part of a pool's: " + tooLong.getMessage();
            log.alert(SanitizedText.of(text) + ". None of its jobs runs.");
            unusableNames.put(name, unreadable(text));
        }
    }

    private static HostProblem unreadable(String text) {
        return HostProblem.newBuilder()
                .setKind(HostProblemKind.HOST_PROBLEM_KIND_FILE_UNREADABLE)
                .setText(text)
                .build();
    }

    /** The jobs that this host runs, by key. */
    Map<String, JobSpec> jobs() {
        Map<String, JobSpec> all = new LinkedHashMap<>();
        files.forEach((file, crontab) ->
                crontab.jobs().forEach((name, spec) -> all.put(file.isEmpty() ? name : file + "/" + name, spec)));
        return all;
    }

    /** Whether a job that {@link #jobs} lacks was really removed. Otherwise its line or its file may only be wrong. */
    boolean confirmsRemovalOf(String key) {
        FollowedCrontab file = files.get(fileOf(key));
        return directoryProblem.isEmpty() && (file == null || file.isComplete());
    }

    /** Returns the key of the job whose pool this is; empty for a pool of something else. */
    Optional<String> keyOf(String pool) {
        if (directory.isEmpty()) {
            return specs.jobOf(pool);
        }
        return specs.belowPrefix(pool)
                .filter(key -> CrontabDirectory.isCrontabName(fileOf(key)) && JobNames.isValid(nameOf(key)));
    }

    /** Stands for a job that was removed while this host didn't run it. */
    JobSpec ofRemoved(String key) {
        return (directory.isEmpty() ? specs : specs.forFile(fileOf(key))).ofRemoved(nameOf(key));
    }

    static String nameOf(String key) {
        return key.substring(key.indexOf('/') + 1);
    }

    private static String fileOf(String key) {
        return key.substring(0, Math.max(0, key.indexOf('/')));
    }

    List<HostProblem> problems() {
        List<HostProblem> all = new ArrayList<>(directoryProblem.stream().toList());
        all.addAll(unusableNames.values());
        files.values().forEach(file -> all.addAll(file.problems()));
        return all;
    }

    /** All jobs as one crontab, by key. Hosts compare its fingerprint. */
    Crontab merged() {
        SortedMap<String, Crontab> crontabs = new TreeMap<>();
        files.forEach((name, file) -> file.crontab().ifPresent(crontab -> crontabs.put(name, crontab)));
        return Crontab.merge(crontabs);
    }
}
