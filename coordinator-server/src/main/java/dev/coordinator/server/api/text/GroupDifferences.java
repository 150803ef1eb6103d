package dev.coordinator.server.api.text;

import com.google.common.base.Splitter;
import dev.coordinator.common.work.GroupLabels;
import dev.coordinator.lease.PoolJobs.LabelledInstance;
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
    private static final Splitter WORDS = Splitter.onPattern("[ ,()]").omitEmptyStrings();

    private GroupDifferences() {}

    /** The members include the addresses, but their label is missing if it would be too long. */
    static Optional<String> ofMembers(List<LabelledInstance> hosts) {
        return ofLabel(hosts, GroupLabels.MEMBERS)
                .or(() -> ofLabel(hosts, GroupLabels.ADDRESSES))
                .map(text -> "the hosts have different members: " + text);
    }

    static Optional<String> ofImages(List<LabelledInstance> hosts) {
        Map<String, Map<String, String>> variantsByName = new TreeMap<>();
        for (LabelledInstance host : hosts) {
            for (String image : WORDS.split(host.labels().getOrDefault(GroupLabels.IMAGES, ""))) {
                variantsByName
                        .computeIfAbsent(image.split("=", 2)[0], _ -> new LinkedHashMap<>())
                        .putIfAbsent(image, host.id() + " has " + image);
            }
        }
        variantsByName.keySet().removeIf(name -> haveSameContent(hosts, name));
        return variantsByName.values().stream()
                .flatMap(variants -> describe(variants).stream())
                .limit(MAX_NAMED)
                .reduce((some, next) -> some + "; " + next)
                .map(text -> "the hosts have different images: " + text);
    }

    /** One image has different ids in Docker's two stores. A host without room for the label of the contents reports only the id. */
    private static boolean haveSameContent(List<LabelledInstance> hosts, String name) {
        Set<String> contents = hosts.stream()
                .filter(host -> !entryOf(host, GroupLabels.IMAGES, name).isEmpty())
                .map(host -> entryOf(host, GroupLabels.IMAGE_CONTENTS, name))
                .collect(Collectors.toSet());
        return contents.size() == 1 && !contents.contains("");
    }

    private static String entryOf(LabelledInstance host, String label, String name) {
        return WORDS.splitToStream(host.labels().getOrDefault(label, ""))
                .filter(entry -> entry.startsWith(name + "="))
                .findFirst()
                .orElse("");
    }

    private static Optional<String> ofLabel(List<LabelledInstance> hosts, String label) {
        Map<Set<String>, String> variants = new LinkedHashMap<>();
        for (LabelledInstance host : hosts) {
            String value = host.labels().getOrDefault(label, "");
            if (!value.isEmpty()) {
                variants.putIfAbsent(namesIn(value), host.id() + " has " + value);
            }
        }
        return describe(variants);
    }

    /** Hosts may list the members in another order, and keep the folder of a project in another place. */
    private static Set<String> namesIn(String members) {
        return WORDS.splitToStream(members)
                .map(word -> word.substring(word.lastIndexOf('/') + 1))
                .collect(Collectors.toSet());
    }

    private static Optional<String> describe(Map<?, String> variants) {
        return variants.size() < 2
                ? Optional.empty()
                : Optional.of(variants.values().stream().limit(MAX_NAMED).collect(Collectors.joining(", and ")));
    }
}
