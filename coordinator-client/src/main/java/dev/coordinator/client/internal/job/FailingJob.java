package dev.coordinator.client.internal.job;

import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.v1.FailingPart;
import java.util.List;

/** Job that keeps failing. The Spring starter reports it with this type, because the shaded client renames the messages. */
public record FailingJob(String name, String errorType) {

    /** Replaces the failing parts that the membership reports. */
    public static void report(Membership membership, List<FailingJob> jobs) {
        List<FailingPart> parts = jobs.stream()
                .map(job -> FailingPart.newBuilder()
                        .setJob(job.name)
                        .setReason(job.errorType)
                        .build())
                .toList();
        WorkReporter.of(membership).update(report -> report.clearFailingParts().addAllFailingParts(parts));
    }
}
