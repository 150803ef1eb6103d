package dev.coordinator.server.api.text;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.work.WorkReports;
import dev.coordinator.v1.HostImage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Comparison of what the hosts of one group have installed. What a host doesn't report is no difference. */
final class GroupDifferences {

    private static final int MAX_NAMED = 3;

    private GroupDifferences() {}

    static Optional<String> ofMembers(List<InstanceView> hosts) {
        Map<Set<String>, String> variants = new LinkedHashMap<>();
        for (InstanceView host : hosts) {
            List<String> members = WorkReports.hostOf(host.attributes()).getMembersList();
            if (!members.isEmpty()) {
                variants.putIfAbsent(namesOf(members), host.id() + " has " + ReportedWork.subjectOf(members));
            }
        }
        return describe(variants).map(text -> "the hosts have different members: " + text);
    }

    /** Hosts may list the members in another order, and keep the folder of a project in another place. */
    private static Set<String> namesOf(List<String> members) {
        return members.stream().map(member -> member.replaceFirst(" /.*/", " ")).collect(Collectors.toSet());
    }

    static Optional<String> ofImages(List<InstanceView> hosts) {
        Map<String, Map<String, String>> variantsByName = new TreeMap<>();
        SetMultimap<String, String> contentsByName = HashMultimap.create();
        for (InstanceView host : hosts) {
            for (HostImage image : WorkReports.hostOf(host.attributes()).getImagesList()) {
                variantsByName
                        .computeIfAbsent(image.getName(), _ -> new LinkedHashMap<>())
                        .putIfAbsent(image.getId(), host.id() + " has " + image.getName() + "=" + image.getId());
                contentsByName.put(image.getName(), image.getContent().isEmpty() ? image.getId() : image.getContent());
            }
        }
        // One image has different ids in Docker's two stores.
        variantsByName.keySet().removeIf(name -> contentsByName.get(name).size() == 1);
        return variantsByName.values().stream()
                .flatMap(variants -> describe(variants).stream())
                .limit(MAX_NAMED)
                .reduce((some, next) -> some + "; " + next)
                .map(text -> "the hosts have different images: " + text);
    }

    private static Optional<String> describe(Map<?, String> variants) {
        return variants.size() < 2
                ? Optional.empty()
                : Optional.of(variants.values().stream().limit(MAX_NAMED).collect(Collectors.joining(", and ")));
    }
}
