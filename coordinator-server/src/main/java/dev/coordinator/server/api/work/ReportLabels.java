package dev.coordinator.server.api.work;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.v1.HostImage;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.WorkKind;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Translation between a {@link HostReport} and the labels of 2.0.0, for the upgrade from that release. Its hosts send
 * these labels, and its nodes and commands understand nothing else.
 */
public final class ReportLabels {

    private static final String PREFIX = "coordinator/";
    private static final String INSTALLED = "coordinator/installed";
    private static final String STARTED_EPOCH = "coordinator/started-epoch";
    private static final String STILL_STARTING = "coordinator/still-starting";
    private static final String MEMBERS = "coordinator/members";
    private static final String FLOATING_IPS = "coordinator/floating-ips";
    private static final String IMAGES = "coordinator/images";
    private static final String IMAGE_CONTENTS = "coordinator/image-contents";
    private static final String OUTSIDE_GATE = "coordinator/outside-gate";
    private static final String UNDECLARED = "coordinator/undeclared";
    private static final String KILLED = "coordinator/killed";
    private static final String HOOK_FAILED = "coordinator/hook-failed";

    /** The number of the {@link WorkKind}. Hosts of 2.0.0 don't send it. */
    private static final String KIND = "coordinator/kind";

    /** Not {@link JobLabels#FILE}, because a host of 2.0.0 names its jobs as a primary with that label does. */
    private static final String CRONTAB = "coordinator/crontab";

    private static final Splitter WORDS = Splitter.on(' ').omitEmptyStrings();

    private ReportLabels() {}

    public static boolean isInstalled(Map<String, String> labels) {
        return labels.containsKey(INSTALLED);
    }

    static HostReport read(InstanceAttributes attributes) {
        if (!attributes.work().installed()
                && attributes
                        .labels()
                        .subMap(PREFIX, PREFIX + Character.MAX_VALUE)
                        .isEmpty()) {
            return HostReport.getDefaultInstance(); // Of a library, as most instances in a long list are.
        }
        Function<String, String> label = key -> attributes.labels().getOrDefault(key, "");
        String members = label.apply(MEMBERS).replaceFirst("^the group \\((.*)\\)$", "$1");
        HostReport.Builder host = HostReport.newBuilder()
                .setKind(kindOf(attributes))
                .setInstalled(attributes.work().installed())
                .setStartLimitMs(TimeUnit.SECONDS.toMillis(number(label.apply(STILL_STARTING))))
                .addAllMembers(Splitter.on(", ").omitEmptyStrings().split(members))
                .addAllFloatingIps(WORDS.split(label.apply(FLOATING_IPS)))
                .setOutsideGate(label.apply(OUTSIDE_GATE))
                .addAllUndeclared(WORDS.split(label.apply(UNDECLARED)))
                .setFailedHook(label.apply(HOOK_FAILED))
                .setCrontab(attributes.labels().getOrDefault(CRONTAB, label.apply(JobLabels.FILE)));
        Map<String, String> contents = byName(label.apply(IMAGE_CONTENTS));
        byName(label.apply(IMAGES))
                .forEach((name, id) ->
                        host.addImagesBuilder().setName(name).setId(id).setContent(contents.getOrDefault(name, "")));
        String[] killed = label.apply(KILLED).split(" ", 2);
        if (killed.length == 2) {
            host.getKilledBuilder().setEpoch(number(killed[0])).setText(killed[1]);
        }
        return host.build();
    }

    /** A unit of any kind that can't begin is unelectable, and says only that it is installed. */
    private static WorkKind kindOf(InstanceAttributes attributes) {
        Map<String, String> labels = attributes.labels();
        if (labels.containsKey(KIND)) {
            return Objects.requireNonNullElse(
                    WorkKind.forNumber((int) number(labels.get(KIND))), WorkKind.WORK_KIND_UNSPECIFIED);
        }
        if (labels.containsKey(STARTED_EPOCH)) {
            return WorkKind.WORK_KIND_GROUP;
        }
        if (labels.containsKey(JobLabels.FILE)) {
            return WorkKind.WORK_KIND_CRONTAB;
        }
        return isInstalled(labels) && attributes.electable()
                ? WorkKind.WORK_KIND_PROGRAM
                : WorkKind.WORK_KIND_UNSPECIFIED;
    }

    private static long number(String text) {
        return Objects.requireNonNullElse(Longs.tryParse(text), 0L);
    }

    private static Map<String, String> byName(String label) {
        return WORDS.splitToStream(label)
                .map(entry -> entry.split("=", 2))
                .filter(entry -> entry.length == 2)
                .collect(Collectors.toMap(entry -> entry[0], entry -> entry[1], (first, _) -> first, TreeMap::new));
    }

    /** Returns the attributes with labels in place of the report of their host. Those don't count towards any limit of labels. */
    public static InstanceAttributes write(InstanceAttributes attributes) {
        HostReport host = WorkReports.hostOf(attributes);
        SortedMap<String, String> labels = new TreeMap<>();
        labels.put(KIND, Integer.toString(host.getKindValue()));
        labels.put(INSTALLED, host.getInstalled() ? "true" : "");
        if (host.getKind() == WorkKind.WORK_KIND_GROUP) {
            labels.put(
                    STARTED_EPOCH,
                    Long.toString(attributes.work().startedEpoch().orElse(0)));
        }
        labels.put(STILL_STARTING, host.getStartLimitMs() == 0 ? "" : Long.toString(host.getStartLimitMs() / 1000));
        String members = String.join(", ", host.getMembersList());
        labels.put(MEMBERS, host.getMembersCount() > 1 ? "the group (" + members + ")" : members);
        labels.put(FLOATING_IPS, String.join(" ", host.getFloatingIpsList()));
        labels.put(IMAGES, images(host, HostImage::getId));
        labels.put(IMAGE_CONTENTS, images(host, HostImage::getContent));
        labels.put(OUTSIDE_GATE, host.getOutsideGate());
        labels.put(UNDECLARED, String.join(" ", host.getUndeclaredList()));
        labels.put(
                KILLED,
                host.hasKilled()
                        ? host.getKilled().getEpoch() + " " + host.getKilled().getText()
                        : "");
        labels.put(HOOK_FAILED, host.getFailedHook());
        labels.put(CRONTAB, host.getCrontab());
        labels.values().removeIf(String::isEmpty);
        labels.putAll(attributes.labels());
        return attributes.withLabels(labels).withWork(attributes.work().withHost(InstanceAttributes.Info.NONE));
    }

    private static String images(HostReport host, Function<HostImage, String> value) {
        return host.getImagesList().stream()
                .filter(image -> !value.apply(image).isEmpty())
                .map(image -> image.getName() + "=" + value.apply(image))
                .collect(Collectors.joining(" "));
    }
}
