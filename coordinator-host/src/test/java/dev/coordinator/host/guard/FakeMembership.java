package dev.coordinator.host.guard;

import com.google.common.reflect.Reflection;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.WorkReport;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Membership without a cluster, which only keeps what {@link SupervisedWork} reports. */
public final class FakeMembership {

    /** What the memberships of the client library offer. */
    public interface Reporting extends Membership, WorkReporter.ReporterProvider, JobChannel.Provider {}

    private static final MemberStatus STATUS =
            new MemberStatus(MemberRole.UNKNOWN, "", Optional.empty(), List.of(), false, Optional.empty());

    private final WorkReport.Builder work = WorkReport.newBuilder();
    private volatile JobReport jobs = JobReport.getDefaultInstance();
    private final JobChannel channel = new JobChannel(report -> jobs = report);

    public Membership membership() {
        return Reflection.newProxy(Reporting.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "workReporter" -> (WorkReporter) this::update;
            case "jobChannel" -> channel;
            case "member" -> Member.of("shop", "h1");
            case "status" -> STATUS;
            case "lease" -> Optional.empty();
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private synchronized void update(UnaryOperator<WorkReport.Builder> change) {
        var _ = change.apply(work);
    }

    public synchronized WorkReport work() {
        return work.build();
    }

    public List<String> problems() {
        return jobs.getProblemsList().stream().map(HostProblem::getText).toList();
    }
}
