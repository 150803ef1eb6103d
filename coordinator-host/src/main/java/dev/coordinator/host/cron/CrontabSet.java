package dev.coordinator.host.cron;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableMap;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.time.Time;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import java.nio.file.Files;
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
 * One crontab, or those of a directory, whose jobs share a pool. A job's key is its name in the file, and in a directory
 * {@code FILE/NAME}.
 */
final class CrontabSet {

    /** The key of the crontab that is given as a file. */
    private static final String ONLY_FILE = "";

    private static final int MAX_NAME = 64;

    private final Path path;
    private final JobSpecs specs;
    private final CronLog log;
    private final Time time;
    private final SortedMap<String, FollowedCrontab> files = new TreeMap<>();

    /** Files that the last listing lacked. An editor may replace a file in two steps, so it takes two listings to remove one. */
    private final Set<String> absent = new HashSet<>();

    private boolean isDirectory;

    private Optional<HostProblem> directoryProblem = Optional.empty();
    private List<String> loggedWarnings = List.of();

    /** @param file may also be a directory, or appear later */
    CrontabSet(CrontabFile file, JobSpecs specs, CronLog log, Time time) {
        this.path = file.path();
        this.specs = specs;
        this.log = log;
        this.time = time;
        files.put(ONLY_FILE, new FollowedCrontab(file, specs, log));
    }

    /** Reads what has changed. Returns whether any jobs were replaced. */
    boolean refresh(FollowedCrontab.Reader reader, boolean evenIfUnchanged) {
        if (!isDirectory && Files.isDirectory(path)) {
            isDirectory = true;
            files.remove(ONLY_FILE);
        }
        boolean hasChanged = isDirectory && followDirectory(new CrontabDirectory(path));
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
        for (String name : listing.crontabs()) {
            files.computeIfAbsent(
                    name,
                    _ -> new FollowedCrontab(
                            new CrontabFile(path.resolve(name), true, time), specs.forFile(name), log));
        }
        listing.crontabs().forEach(absent::remove);
        boolean hasRemoved = files.keySet().removeAll(absent);
        absent.clear();
        absent.addAll(files.keySet());
        listing.crontabs().forEach(absent::remove);
        return hasRemoved;
    }

    private static HostProblem unreadable(String text) {
        return HostProblem.newBuilder()
                .setKind(HostProblemKind.HOST_PROBLEM_KIND_FILE_UNREADABLE)
                .setText(text)
                .build();
    }

    /** The jobs that this host runs, by key. */
    Map<String, JobSpec> jobs() {
        return allJobs().entrySet().stream()
                .limit(CrontabParser.MAX_JOBS)
                .collect(ImmutableMap.toImmutableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private int countJobs() {
        return files.values().stream().mapToInt(file -> file.jobs().size()).sum();
    }

    static String tooMany(int jobs) {
        return "the files of a directory may have " + CrontabParser.MAX_JOBS + " jobs in all, not " + jobs;
    }

    private Map<String, JobSpec> allJobs() {
        Map<String, JobSpec> all = new LinkedHashMap<>();
        files.forEach((file, crontab) ->
                crontab.jobs().forEach((name, spec) -> all.put(file.isEmpty() ? name : file + "/" + name, spec)));
        return all;
    }

    /** Whether each job that {@link #jobs} lacks was really removed. Otherwise its line or its file may only be wrong. */
    boolean isComplete() {
        return countJobs() <= CrontabParser.MAX_JOBS && files.values().stream().allMatch(FollowedCrontab::isComplete);
    }

    /** Returns the name of a job in the cluster, which can't contain a slash. */
    static String jobName(String key) {
        String name = key.replace('/', ':');
        String digest = name.length() > MAX_NAME ? "-" + Crontab.digest(key) : "";
        return Ascii.truncate(name, MAX_NAME, digest);
    }

    /** Returns the name of a job in its file. */
    static String nameOf(String key) {
        return key.substring(key.indexOf('/') + 1);
    }

    List<HostProblem> problems() {
        List<HostProblem> all = new ArrayList<>(directoryProblem.stream().toList());
        if (countJobs() > CrontabParser.MAX_JOBS) {
            all.add(unreadable(path + ": " + tooMany(countJobs()) + ". The last ones don't run"));
        }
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
