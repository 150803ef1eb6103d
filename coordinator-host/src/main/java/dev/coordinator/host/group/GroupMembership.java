package dev.coordinator.host.group;

import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Lease;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.group.GroupEffect.PublishReport;
import dev.coordinator.host.group.GroupFacts.LeaseOwner;
import dev.coordinator.host.group.GroupFacts.PoolFacts;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.GroupMember;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.v1.HostImage;
import dev.coordinator.v1.HostProblemKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The membership of a group's host: the facts of its pool, and the form in which its report travels. For one thread at a time. */
final class GroupMembership {

    private final Membership membership;
    private final JobChannel channel;
    private final ElectionVeto veto;
    private final StartReadiness readiness;
    private final WorkReporter reporter;

    GroupMembership(Membership membership, StartReadiness readiness) {
        this.membership = membership;
        this.channel = JobChannel.of(membership);
        this.veto = ElectionVeto.of(membership);
        this.readiness = readiness;
        this.reporter = WorkReporter.of(membership);
    }

    PoolFacts facts() {
        boolean hasReport = channel.isDelivered();
        MemberStatus status = membership.status();
        Optional<Lease> lease = membership.lease();
        String primary = status.primary().map(KnownPrimary::instanceId).orElse("");
        return new PoolFacts(
                lease.isPresent() ? LeaseOwner.THIS_HOST : ownerBy(status, primary),
                primary,
                lease.map(Lease::remaining).orElse(Duration.ZERO),
                !status.nextInLine().isEmpty(),
                hasReport);
    }

    /** While check-ins fail, the status still names the last primary. It may also name an earlier process of this host. */
    private LeaseOwner ownerBy(MemberStatus status, String primary) {
        if (status.role() == MemberRole.UNKNOWN
                || status.failure().isPresent()
                || primary.equals(membership.member().instanceId())) {
            return LeaseOwner.UNKNOWN;
        }
        return primary.isEmpty() ? LeaseOwner.NO_HOST : LeaseOwner.ANOTHER_HOST;
    }

    /** The start is reported after the parts that are down, and withdrawn before them. So no reader takes a broken group for a running one. */
    void publish(PublishReport report) {
        veto.setVeto(report.veto());
        if (report.partsDown().isEmpty()) {
            publishStart(report);
        }
        setProblems(HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN, report.partsDown().stream());
        setProblems(HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED, report.refusal().stream());
        setProblems(HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED, report.failedTerm().stream());
        setProblems(HostProblemKind.HOST_PROBLEM_KIND_RAN_ON_STANDBY, report.strayWork().stream());
        readiness.setDoubtsOfGroup(
                report.doubts().stream().map(SanitizedText::of).toList());
        publishStart(report);
    }

    private void publishStart(PublishReport report) {
        reporter.update(work -> {
            work.setStartedEpoch(report.startedEpoch()).clearFailingParts();
            report.failingParts()
                    .forEach(part ->
                            work.addFailingPartsBuilder().setMember(part.name()).setReason(part.reason()));
            work.getHostBuilder()
                    .setStartLimitMs(report.slowStart().orElse(Duration.ZERO).toMillis());
            return work;
        });
    }

    private void setProblems(HostProblemKind kind, Stream<String> texts) {
        channel.setProblems(kind, texts.map(SanitizedText::of).toList());
    }

    void reportUndeclared(List<String> risks) {
        reporter.updateHost(host -> host.clearUndeclared().addAllUndeclared(risks));
    }

    /** Reports what the hosts of a pool should have in common, and a gap in the gate. */
    void describe(ManagedService group) {
        List<String> addresses = group.members(FloatingAddress.class).stream()
                .map(FloatingAddress::subject)
                .toList();
        List<HostImage> images =
                group.members().stream().flatMap(GroupMembership::imagesOf).toList();
        String gap = group.members().stream()
                .flatMap(member -> member.gapInGate().stream())
                .findFirst()
                .orElse("");
        reporter.updateHost(host -> host.clearMembers()
                .addAllMembers(group.reportedMembers())
                .clearFloatingIps()
                .addAllFloatingIps(addresses)
                .clearImages()
                .addAllImages(images)
                .setOutsideGate(gap));
    }

    private static Stream<HostImage> imagesOf(GroupMember member) {
        return member.images().entrySet().stream()
                .map(image -> HostImage.newBuilder()
                        .setName(image.getKey())
                        .setId(image.getValue())
                        .setContent(member.imageContents().getOrDefault(image.getKey(), ""))
                        .build());
    }
}
