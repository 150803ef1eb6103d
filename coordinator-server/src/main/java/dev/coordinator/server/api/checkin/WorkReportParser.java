package dev.coordinator.server.api.checkin;

import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.lease.HostLabels;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.lease.WorkFacts.BrokenPart;
import dev.coordinator.lease.WorkFacts.TermFailure;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.FailingPart;
import dev.coordinator.v1.WorkFailure;
import dev.coordinator.v1.WorkReport;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Parser of the report about the work in a check-in or a leave. A rejection would lose the report of a crash. So what
 * is beyond a limit is shortened or dropped.
 */
final class WorkReportParser {

    private static final int MAX_PARTS = 8;
    private static final int MAX_NAME = 128;
    private static final int MAX_REASON = 256;

    private WorkReportParser() {}

    static WorkFacts parse(CheckInRequest request) {
        WorkReport report = request.getWork();
        return new WorkFacts(
                report.hasStartedEpoch() ? OptionalLong.of(report.getStartedEpoch()) : OptionalLong.empty(),
                failure(report),
                report.getFailingPartsList().stream()
                        .map(WorkReportParser::part)
                        .filter(part -> !part.name().isEmpty())
                        .distinct()
                        .limit(MAX_PARTS)
                        .toList(),
                JobReportLimits.firstOf(report.getAwaitedJob(), MAX_NAME),
                request.containsLabels(HostLabels.INSTALLED),
                InstanceAttributes.Info.NONE);
    }

    static Optional<TermFailure> failure(WorkReport report) {
        if (!report.hasFailure()) {
            return Optional.empty();
        }
        WorkFailure failure = report.getFailure();
        return Optional.of(
                new TermFailure(failure.getEpoch(), JobReportLimits.firstOf(failure.getReason(), MAX_REASON)));
    }

    private static BrokenPart part(FailingPart part) {
        return new BrokenPart(
                part.hasJob(),
                JobReportLimits.firstOf(part.hasJob() ? part.getJob() : part.getMember(), MAX_NAME),
                JobReportLimits.firstOf(part.getReason(), MAX_REASON));
    }
}
