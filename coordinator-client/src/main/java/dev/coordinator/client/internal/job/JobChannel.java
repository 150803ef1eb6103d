package dev.coordinator.client.internal.job;

import dev.coordinator.client.Membership;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.JobRequests;
import dev.coordinator.v1.Role;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The typed messages about scheduled jobs and the host that travel with the check-ins of a membership: its report, and
 * the requests of operators. Safe for use by any thread; no method blocks.
 *
 * <p>A change of the report is sent no later than a write of checkpoints that the same thread begins afterwards.
 */
public final class JobChannel {

    /** Implemented by the memberships of the client library. */
    public interface Provider {
        JobChannel jobChannel();
    }

    /** The requests in the response to the check-in with this sequence number. */
    public record ReceivedRequests(long seq, JobRequests requests) {}

    private static final int MAX_IN_FLIGHT = 8;

    private final Consumer<JobReport> sender;
    private final SortedMap<String, JobDescription> jobs = new TreeMap<>();
    private final List<JobIncident> incidents = new ArrayList<>();

    /** The reports of the check-ins that wait for a response, by sequence number. */
    private final NavigableMap<Long, JobReport> inFlight = new TreeMap<>();

    private final Map<HostProblemKind, List<String>> problemTexts = new EnumMap<>(HostProblemKind.class);

    private JobReport current = JobReport.getDefaultInstance();
    private JobReport delivered = current;
    private ReceivedRequests received = new ReceivedRequests(0, JobRequests.getDefaultInstance());

    /** Of the jobs; 0 until they are described. */
    private long revision;

    private long storedRevision;
    private long latestCompleteSeq;
    private boolean hasDescribedJobs;
    private boolean hasJobRoom;

    /** @param sender receives each new report, in order */
    public JobChannel(Consumer<JobReport> sender) {
        this.sender = sender;
    }

    /** Returns the channel of a membership. That of an application's own implementation leads nowhere. */
    public static JobChannel of(Membership membership) {
        return membership instanceof Provider provider ? provider.jobChannel() : new JobChannel(report -> {});
    }

    /** Replaces all jobs. Reports then leave out a list that the cluster has stored, and responses leave out the records. */
    public synchronized void describeAll(List<JobDescription> all) {
        jobs.clear();
        all.forEach(job -> jobs.put(job.getName(), job));
        revision++;
        send();
    }

    /** Whether the cluster has responded to a report of {@link #describeAll}, so that {@link #hasJobRoom} is known. */
    public synchronized boolean hasDescribedJobs() {
        return hasDescribedJobs;
    }

    /** Whether the records of jobs have room of their own. Only such a cluster confirms a revision. */
    public synchronized boolean hasJobRoom() {
        return hasJobRoom;
    }

    /** Whether this many incidents can be reported without dropping one. */
    public synchronized boolean hasRoomFor(int count) {
        return incidents.size() + count <= JobReportLimits.MAX_INCIDENTS;
    }

    /** Reports the incident until the cluster has received it. If too many wait, the oldest is dropped. */
    public synchronized void report(JobIncident incident) {
        if (incidents.size() == JobReportLimits.MAX_INCIDENTS) {
            incidents.removeFirst();
        }
        incidents.add(incident);
        send();
    }

    /** Replaces the problems of one kind, and leaves the others. An empty list withdraws them. */
    public synchronized void setProblems(HostProblemKind kind, List<String> texts) {
        List<String> limited = texts.stream()
                .limit(JobReportLimits.MAX_PROBLEMS)
                .map(text -> JobReportLimits.firstOf(text, JobReportLimits.MAX_PROBLEM_TEXT))
                .toList();
        if (!limited.equals(problemTexts.getOrDefault(kind, List.of()))) {
            problemTexts.put(kind, limited);
            send();
        }
    }

    /** Whether the cluster has received everything that was reported. */
    public synchronized boolean isDelivered() {
        return incidents.isEmpty()
                && delivered.getJobsList().equals(current.getJobsList())
                && delivered.getProblemsList().equals(current.getProblemsList());
    }

    public synchronized ReceivedRequests requests() {
        return received;
    }

    private void send() {
        long sentRevision = jobs.isEmpty() ? 0 : revision;
        boolean isStored = sentRevision != 0 && sentRevision == storedRevision;
        JobReport report = JobReport.newBuilder()
                .addAllJobs(jobs.values().stream()
                        .limit(isStored ? 0 : JobReportLimits.MAX_JOBS)
                        .toList())
                .setRevision(sentRevision)
                .setOmitRecords(sentRevision != 0)
                .addAllIncidents(incidents)
                .addAllProblems(problems())
                .build();
        if (!report.equals(current)) {
            current = report;
            sender.accept(report);
        }
    }

    /** The kinds take turns, so many problems of one kind hide no other kind. */
    private List<HostProblem> problems() {
        return IntStream.range(0, JobReportLimits.MAX_PROBLEMS)
                .boxed()
                .flatMap(turn -> problemTexts.entrySet().stream()
                        .filter(kind -> turn < kind.getValue().size())
                        .map(kind -> HostProblem.newBuilder()
                                .setKind(kind.getKey())
                                .setText(kind.getValue().get(turn))
                                .build()))
                .limit(JobReportLimits.MAX_PROBLEMS)
                .toList();
    }

    /** Called by the membership for each check-in. It waits for the responses to a few. */
    public synchronized void sent(long seq, JobReport report) {
        if (!report.equals(delivered) || !inFlight.isEmpty()) {
            inFlight.put(seq, report);
            inFlight.headMap(seq - MAX_IN_FLIGHT).clear();
        }
    }

    /** Called by the membership for each check-in that isn't a renewal. Only its response shows the stored revision. */
    public synchronized void sentComplete(long seq) {
        latestCompleteSeq = seq;
    }

    /** Called by the membership for each response, before anything else sees its result. */
    public synchronized void responded(CheckInResponse response) {
        long seq = response.getSeq();
        if (seq <= received.seq()) {
            return;
        }
        received = new ReceivedRequests(seq, response.getJobRequests());
        boolean wasApplied = response.getRole() != Role.ROLE_SUPERSEDED && response.getNonce() == 0;
        JobReport report = inFlight.get(seq);
        inFlight.headMap(seq, true).clear();
        long confirmed = response.getJobReportRevision();
        if (wasApplied && confirmed != storedRevision && (confirmed != 0 || seq == latestCompleteSeq)) {
            storedRevision = confirmed;
            hasJobRoom |= confirmed != 0;
            send();
        }
        if (wasApplied && report != null) {
            delivered = report;
            hasDescribedJobs |= report.getRevision() != 0;
            incidents.removeAll(report.getIncidentsList());
            send();
        }
    }
}
