package dev.coordinator.server.api.checkin;

import com.google.common.collect.Iterables;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.lease.WorkFacts.BrokenPart;
import dev.coordinator.lease.WorkFacts.TermFailure;
import dev.coordinator.server.api.work.ReportLabels;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.FailingPart;
import dev.coordinator.v1.HostImage;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.WorkFailure;
import dev.coordinator.v1.WorkReport;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Parser of the report about the work in a check-in or a leave. A rejection would lose the report of a crash. So what
 * is beyond a limit is shortened or dropped.
 */
final class WorkReportParser {

    private static final int MAX_PARTS = 8;
    private static final int MAX_NAME = 128;
    private static final int MAX_TEXT = 256;
    private static final int MAX_ENTRIES = 64;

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
                report.getHost().getInstalled() || ReportLabels.isInstalled(request.getLabelsMap()),
                report.hasHost() ? Info.of(limited(report.getHost()).toByteArray()) : Info.NONE);
    }

    /** Copies each field, because an unknown one could have any size. */
    private static HostReport limited(HostReport host) {
        HostReport.Builder limited = HostReport.newBuilder()
                .setKindValue(host.getKindValue())
                .setInstalled(host.getInstalled())
                .setStartLimitMs(host.getStartLimitMs())
                .addAllMembers(texts(host.getMembersList()))
                .addAllFloatingIps(texts(host.getFloatingIpsList()))
                .setOutsideGate(text(host.getOutsideGate()))
                .addAllUndeclared(texts(host.getUndeclaredList()))
                .setFailedHook(text(host.getFailedHook()))
                .setCrontab(text(host.getCrontab()));
        for (HostImage image : Iterables.limit(host.getImagesList(), MAX_ENTRIES)) {
            limited.addImagesBuilder()
                    .setName(text(image.getName()))
                    .setId(text(image.getId()))
                    .setContent(text(image.getContent()));
        }
        if (host.hasKilled()) {
            limited.getKilledBuilder()
                    .setEpoch(host.getKilled().getEpoch())
                    .setText(text(host.getKilled().getText()));
        }
        return limited.build();
    }

    private static List<String> texts(List<String> texts) {
        return texts.stream().limit(MAX_ENTRIES).map(WorkReportParser::text).toList();
    }

    private static String text(String text) {
        return JobReportLimits.firstOf(text, MAX_TEXT);
    }

    static Optional<TermFailure> failure(WorkReport report) {
        if (!report.hasFailure()) {
            return Optional.empty();
        }
        WorkFailure failure = report.getFailure();
        return Optional.of(new TermFailure(failure.getEpoch(), text(failure.getReason())));
    }

    private static BrokenPart part(FailingPart part) {
        return new BrokenPart(
                part.hasJob(),
                JobReportLimits.firstOf(part.hasJob() ? part.getJob() : part.getMember(), MAX_NAME),
                text(part.getReason()));
    }
}
