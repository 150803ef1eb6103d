package dev.coordinator.host.group;

import com.google.common.base.Ascii;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Lease;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.work.GroupLabels;
import dev.coordinator.host.group.GroupEffect.PublishReport;
import dev.coordinator.host.group.GroupFacts.LeaseOwner;
import dev.coordinator.host.group.GroupFacts.PoolFacts;
import dev.coordinator.host.guard.OwnLabels;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.ManagedService;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.v1.FailingPart;
import dev.coordinator.v1.HostProblemKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The membership of a group's host: the facts of its pool, and the form in which its report travels. For one thread at a time. */
final class GroupMembership {

    /** The contents of the images matter least, so they leave room for the labels that report a fault. */
    private static final int MAX_LABELS_BEFORE_CONTENTS = 12;

    private final Membership membership;
    private final JobChannel channel;
    private final ElectionVeto veto;
    private final StartReadiness readiness;
    private final OwnLabels labels;

    GroupMembership(Membership membership, StartReadiness readiness, Consumer<String> alerts) {
        this.membership = membership;
        this.channel = JobChannel.of(membership);
        this.veto = ElectionVeto.of(membership);
        this.readiness = readiness;
        this.labels = new OwnLabels(membership, alerts);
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

    /** The label of the start comes last, so that no reader sees a start without its problems. */
    void publish(PublishReport report) {
        veto.setVeto(report.veto());
        setProblems(HostProblemKind.HOST_PROBLEM_KIND_PART_DOWN, report.partsDown().stream());
        setProblems(HostProblemKind.HOST_PROBLEM_KIND_START_REFUSED, report.refusal().stream());
        setProblems(HostProblemKind.HOST_PROBLEM_KIND_TERM_FAILED, report.failedTerm().stream());
        setProblems(HostProblemKind.HOST_PROBLEM_KIND_RAN_ON_STANDBY, report.strayWork().stream());
        readiness.setDoubtsOfGroup(
                report.doubts().stream().map(SanitizedText::of).toList());
        List<FailingPart> failing = report.failingParts().stream()
                .map(part -> FailingPart.newBuilder()
                        .setMember(part.name())
                        .setReason(part.reason())
                        .build())
                .toList();
        WorkReporter.of(membership)
                .update(work -> work.setStartedEpoch(report.workingEpoch())
                        .clearFailingParts()
                        .addAllFailingParts(failing));
        labels.setStillStarting(report.slowStart());
        labels.setText(GroupLabels.PART_DOWN, String.join("; ", report.partsDown()));
        labels.set(GroupLabels.STARTED_EPOCH, Long.toString(report.startedEpoch()));
    }

    private void setProblems(HostProblemKind kind, Stream<String> texts) {
        channel.setProblems(kind, texts.map(SanitizedText::of).toList());
    }

    void reportUndeclared(List<String> risks) {
        if (risks.isEmpty()) {
            labels.remove(GroupLabels.UNDECLARED);
        } else {
            labels.setText(GroupLabels.UNDECLARED, String.join(" ", risks));
        }
    }

    /** Reports what the hosts of a pool should have in common. */
    void describe(ManagedService group) {
        labels.set(GroupLabels.MEMBERS, group.subject());
        labels.set(
                GroupLabels.ADDRESSES,
                group.members(FloatingAddress.class).stream()
                        .map(FloatingAddress::subject)
                        .collect(Collectors.joining(" ")));
        labels.set(
                GroupLabels.IMAGES,
                imagesLabel(group.members().stream().flatMap(member -> member.images().entrySet().stream())));
        String gap = group.members().stream()
                .flatMap(member -> member.gapInGate().stream())
                .findFirst()
                .orElse("");
        // Without an ellipsis, because readers find the same text at the beginning of a doubt.
        labels.set(GroupLabels.OUTSIDE_GATE, Ascii.truncate(SanitizedText.of(gap), OwnLabels.MAX_LENGTH, ""));
        Map<String, String> present = membership.member().labels();
        if (present.size() <= MAX_LABELS_BEFORE_CONTENTS || present.containsKey(GroupLabels.IMAGE_CONTENTS)) {
            labels.set(
                    GroupLabels.IMAGE_CONTENTS,
                    imagesLabel(
                            group.members().stream().flatMap(member -> member.imageContents().entrySet().stream())));
        }
    }

    /** Takes as many as a label can hold. A label that is refused would keep its outdated value. */
    static String imagesLabel(Stream<Map.Entry<String, String>> images) {
        return images.map(image -> image.getKey() + "=" + image.getValue())
                .sorted()
                .reduce((label, next) ->
                        label.length() + 1 + next.length() > OwnLabels.MAX_LENGTH ? label : label + " " + next)
                .orElse("");
    }
}
