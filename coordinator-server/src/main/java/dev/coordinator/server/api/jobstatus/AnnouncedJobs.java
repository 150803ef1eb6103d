package dev.coordinator.server.api.jobstatus;

import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.job.internal.JobLabels.AnnouncedSchedule;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolJobs.LabelledInstance;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import dev.coordinator.server.api.work.WorkReports;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The jobs that the instances of a pool announce in their reports and labels; see {@code docs/reference/job-records.md}. */
final class AnnouncedJobs {

    /** The primary first, then the other live instances. */
    private final List<Announcer> announcers = new ArrayList<>();

    private final Optional<Announcer> primary;
    private final List<PoolView.InstanceView> hosts;

    /**
     * An instance with its announcement.
     *
     * @param isUnlisted whether it has jobs that it doesn't name
     */
    private record Announcer(
            String id, boolean live, boolean isUnlisted, Map<String, AnnouncedSchedule> jobs, String file) {

        /** Such an instance may have any job, and follows no request. */
        boolean isSilent() {
            return !isUnlisted && jobs.isEmpty();
        }

        boolean lacks(String job) {
            return !isUnlisted && !jobs.isEmpty() && !jobs.containsKey(job);
        }
    }

    AnnouncedJobs(PoolView pool) {
        hosts = pool.hosts();
        Map<InstanceId, ReportedJobs> reports = new HashMap<>();
        pool.jobs().reports().forEach(each -> reports.put(each.instance(), each.report()));
        // Most instances of a pool have the same text.
        Map<String, Map<String, AnnouncedSchedule>> parsed = new HashMap<>();
        Function<LabelledInstance, Announcer> read =
                instance -> announcer(instance, reports.getOrDefault(instance.id(), ReportedJobs.NONE), parsed);
        primary = pool.primary().map(view -> read.apply(new LabelledInstance(view.instance(), true, view.labels())));
        primary.ifPresent(announcers::add);
        pool.jobInstances().stream()
                .filter(each -> primary.isEmpty()
                        || !primary.get().id().equals(each.id().value()))
                .sorted(Comparator.comparing(each -> !each.live()))
                .forEach(each -> announcers.add(read.apply(each)));
    }

    /** Before version 11 of the rules, a stored report has no schedules, and may lack jobs that the labels name. */
    private static Announcer announcer(
            LabelledInstance instance, ReportedJobs report, Map<String, Map<String, AnnouncedSchedule>> parsed) {
        Map<String, String> labels = instance.labels();
        String text = report.revision() == 0 ? JobLabels.announcement(labels) : "";
        return new Announcer(
                instance.id().value(),
                instance.live(),
                text.equals(JobLabels.UNLISTED),
                text.isEmpty() ? schedules(report) : parsed.computeIfAbsent(text, JobLabels::parse),
                labels.getOrDefault(JobLabels.FILE, ""));
    }

    private static Map<String, AnnouncedSchedule> schedules(ReportedJobs report) {
        Map<String, AnnouncedSchedule> jobs = new LinkedHashMap<>();
        for (ReportedJob job : report.jobs()) {
            jobs.put(
                    job.name(),
                    new AnnouncedSchedule(job.schedule().text(), job.schedule().zone()));
        }
        return jobs;
    }

    /** Names of the jobs of the live instances, those of the primary first. Beside a host of 2.0.0, a crontab has its jobs elsewhere. */
    Stream<String> names() {
        boolean isSpread =
                live().anyMatch(each -> each.isSilent() && !each.file().isEmpty());
        return live().filter(_ -> !isSpread).flatMap(each -> each.jobs().keySet().stream());
    }

    Optional<AnnouncedSchedule> schedule(String job) {
        return announcers.stream()
                .flatMap(each -> Stream.ofNullable(each.jobs().get(job)))
                .findFirst();
    }

    /** Returns the primary if it announces nothing. */
    Optional<String> silentPrimary() {
        return primary.filter(Announcer::isSilent).map(Announcer::id);
    }

    /** Returns a live instance that announces nothing; the primary if it is one. */
    Optional<String> silentInstance() {
        return live().filter(Announcer::isSilent).findFirst().map(Announcer::id);
    }

    /** Returns why no primary runs the job; empty if one does, or if that can't be known. */
    Optional<String> whyNotRun(String job, boolean hasRecord) {
        if (live().findAny().isEmpty()) {
            return Optional.of("its pool has no live instance");
        }
        return primary.filter(holder -> holder.lacks(job) || (holder.isSilent() && !hasRecord))
                .map(holder -> "the primary " + holder.id() + " doesn't have this job"
                        + having(job)
                                .findFirst()
                                .map(other -> ", but the standby " + other.id() + " does")
                                .orElse(""));
    }

    /** Returns the first difference between the live instances that have the job. */
    Optional<String> difference(String job) {
        List<Announcer> having = having(job).toList();
        return having.stream()
                .skip(1)
                .flatMap(other -> difference(job, having.getFirst(), other).stream())
                .findFirst();
    }

    /** Returns how the crontabs of the live hosts differ. A changed command shows in no description of a job. */
    Optional<String> hostDifference() {
        Map<String, String> hostByFile = new LinkedHashMap<>();
        hosts.forEach(host -> hostByFile.putIfAbsent(
                WorkReports.hostOf(host.attributes()).getCrontab(), host.id().value()));
        hostByFile.remove("");
        return hostByFile.size() < 2
                ? Optional.empty()
                : Optional.of(hostByFile.entrySet().stream()
                        .limit(2)
                        .map(file -> "'" + file.getKey() + "' on " + file.getValue())
                        .collect(Collectors.joining(", ", "the files differ: ", "")));
    }

    private static Optional<String> zoneDifference(Announcer one, String first, Announcer other, String second) {
        Optional<String> names = difference("time zones", one, first, other, second);
        return names.isPresent() && haveSameRules(first, second) ? Optional.empty() : names;
    }

    private static Optional<String> difference(String job, Announcer one, Announcer other) {
        AnnouncedSchedule unknown = new AnnouncedSchedule("", "");
        AnnouncedSchedule first = one.jobs().getOrDefault(job, unknown);
        AnnouncedSchedule second = other.jobs().getOrDefault(job, unknown);
        return difference("schedules", one, first.text(), other, second.text())
                .or(() -> zoneDifference(one, first.zone(), other, second.zone()));
    }

    private static Optional<String> difference(
            String what, Announcer one, String first, Announcer other, String second) {
        return first.isEmpty() || second.isEmpty() || first.equals(second)
                ? Optional.empty()
                : Optional.of(
                        "the %s differ: '%s' on %s, '%s' on %s".formatted(what, first, one.id(), second, other.id()));
    }

    /** A zone can have several names, such as Asia/Kolkata and Asia/Calcutta. */
    private static boolean haveSameRules(String zone, String other) {
        try {
            return ZoneId.of(zone).getRules().equals(ZoneId.of(other).getRules());
        } catch (DateTimeException unknown) {
            return false;
        }
    }

    private Stream<Announcer> having(String job) {
        return live().filter(each -> each.jobs().containsKey(job));
    }

    private Stream<Announcer> live() {
        return announcers.stream().filter(Announcer::live);
    }
}
