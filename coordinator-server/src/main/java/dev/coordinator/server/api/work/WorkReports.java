package dev.coordinator.server.api.work;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.lease.WorkFacts.BrokenPart;
import dev.coordinator.v1.FailingPart;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.WorkReport;

/** Reader of the stored report of an instance. */
public final class WorkReports {

    private WorkReports() {}

    public static WorkReport of(InstanceAttributes attributes) {
        WorkFacts work = attributes.work();
        WorkReport.Builder report = WorkReport.newBuilder().setAwaitedJob(work.awaitedJob());
        work.startedEpoch().ifPresent(report::setStartedEpoch);
        work.failure()
                .ifPresent(failure ->
                        report.getFailureBuilder().setEpoch(failure.epoch()).setReason(failure.reason()));
        work.failingParts().forEach(part -> report.addFailingParts(part(part)));
        HostReport host = hostOf(attributes);
        if (!host.equals(HostReport.getDefaultInstance())) {
            report.setHost(host);
        }
        return report.build();
    }

    private static FailingPart.Builder part(BrokenPart part) {
        FailingPart.Builder message = FailingPart.newBuilder().setReason(part.reason());
        return part.isJob() ? message.setJob(part.name()) : message.setMember(part.name());
    }

    /** Returns an empty report for an application with a library. */
    public static HostReport hostOf(InstanceAttributes attributes) {
        if (attributes.work().host().size() == 0) {
            return ReportLabels.read(attributes);
        }
        try {
            return HostReport.parseFrom(attributes.work().host().toBytes());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("it was a HostReport when it was checked in", e);
        }
    }
}
