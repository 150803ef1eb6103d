package dev.coordinator.server.api.move;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.common.text.SpellingSuggestion;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.query.LabelFilter;
import dev.coordinator.server.api.query.PoolScanner.PoolVisitor;
import dev.coordinator.v1.HostPrimaries;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.MoveSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Count of all pools by one label, on which the step of each pool depends. Only the plan changes it after its pass. */
final class FleetCensus implements PoolVisitor {

    static final int MAX_DRAINED_LABELS = 100;

    private static final int MAX_HOSTS = 10_000;
    private static final int MAX_LISTED_VALUES = 10;

    private final String key;
    private final String prefix;

    /**
     * Labels whose drain has cordoned an instance, each as {@code KEY=VALUE}. An instance that joins on a drained host
     * has no cordon, so only the other instances with its label show that it should not become primary.
     */
    private final Set<String> drainedLabels = new TreeSet<>();

    /** For each of these labels, the instances that have it and no cordon. */
    private final Multiset<String> undrained = HashMultiset.create();

    private final NavigableSet<String> keys = new TreeSet<>();
    private final NavigableSet<String> hosts = new TreeSet<>();
    private final NavigableSet<String> liveHosts = new TreeSet<>();
    private final Multiset<String> primaries = HashMultiset.create();

    /** The same after the moves that are planned so far. */
    private final Multiset<String> plannedPrimaries = HashMultiset.create();

    private int pools;
    private int unlabelled;
    private String firstUnlabelled = "";

    /** @param prefix of the pools that count. A drain counts in any pool */
    FleetCensus(String key, String prefix) {
        this.key = key;
        this.prefix = prefix;
    }

    @Override
    public void visit(PoolView pool, List<InstanceView> instances) {
        instances.forEach(this::countCordon);
        if (pool.name().value().startsWith(prefix)) {
            pools++;
            instances.forEach(instance -> count(pool, instance));
        }
    }

    private void countCordon(InstanceView instance) {
        instance.cordon()
                .ifPresent(cordon -> labelsOf(instance)
                        .filter(label -> LabelFilter.isCordonOfDrain(
                                label, cordon.requester().comment()))
                        .forEach(this::addDrainedLabel));
    }

    void addDrainedLabel(String label) {
        if (drainedLabels.size() < MAX_DRAINED_LABELS) {
            drainedLabels.add(label);
        }
    }

    private void count(PoolView pool, InstanceView instance) {
        if (keys.size() < MAX_HOSTS) {
            keys.addAll(instance.attributes().labels().keySet());
        }
        String host = instance.attributes().labels().getOrDefault(key, "");
        if (pool.primary()
                .filter(primary -> primary.instance().equals(instance.id()))
                .isPresent()) {
            primaries.add(host);
            plannedPrimaries.add(host);
        }
        if (!host.isEmpty()) {
            hosts.add(host);
            if (instance.live()) {
                liveHosts.add(host);
            }
        } else if (instance.live() && unlabelled++ == 0) {
            firstUnlabelled = instance.id() + " of " + pool.name();
        }
    }

    /** Counts what the drains have missed in a pool. That needs a second pass, when all drains are known. */
    void countUndrained(List<InstanceView> instances) {
        if (!drainedLabels.isEmpty()) {
            instances.stream()
                    .filter(each -> each.cordon().isEmpty() && !each.left())
                    .flatMap(FleetCensus::labelsOf)
                    .filter(drainedLabels::contains)
                    .forEach(undrained::add);
        }
    }

    private static Stream<String> labelsOf(InstanceView instance) {
        return instance.attributes().labels().entrySet().stream().map(label -> label.getKey() + "=" + label.getValue());
    }

    void planMove(MovePlanner pool, String successor) {
        pool.instance(successor).ifPresent(to -> {
            pool.primary().ifPresent(from -> plannedPrimaries.remove(hostOf(from)));
            plannedPrimaries.add(hostOf(to));
        });
    }

    Set<String> drainedLabels() {
        return drainedLabels;
    }

    /** The value of the label; empty if the instance doesn't have it. */
    String hostOf(Instance instance) {
        return instance.getLabelsOrDefault(key, "");
    }

    int plannedPrimariesBeside(Instance instance) {
        return plannedPrimaries.count(hostOf(instance));
    }

    /** The values of the label. */
    NavigableSet<String> hosts() {
        return hosts;
    }

    /** @param isForecast whether the planned moves count as made */
    MoveSummary.Builder summary(FleetCensus before, boolean isForecast) {
        MoveSummary.Builder summary = MoveSummary.newBuilder().setPools(pools).setLabel(key);
        Stream.of(liveHosts, before.liveHosts, primaries.elementSet(), before.primaries.elementSet())
                .flatMap(Set::stream)
                .filter(host -> !host.isEmpty())
                .distinct()
                .sorted()
                .limit(MAX_HOSTS)
                .forEach(host -> summary.addHosts(HostPrimaries.newBuilder()
                        .setValue(host)
                        .setBefore(before.primaries.count(host))
                        .setAfter((isForecast ? plannedPrimaries : primaries).count(host))));
        return summary;
    }

    /** @param ownDrain the label that this move drains or puts back; may be empty */
    List<String> warnings(String ownDrain) {
        List<String> warnings = new ArrayList<>();
        if (unlabelled > 0) {
            warnings.add("The label " + key + " is missing on " + count(unlabelled, "instance") + ", such as "
                    + firstUnlabelled + ". They count for no " + key + ".");
        }
        // Labels are matched exactly, so a drain of fra leaves the instances of FRA where they are.
        Map<String, String> spellings = new TreeMap<>(SiteName.SAME_PLACE);
        for (String site : key.equals(SiteName.LABEL) ? liveHosts : Set.<String>of()) {
            String first = spellings.putIfAbsent(site, site);
            if (first != null && warnings.size() < MAX_LISTED_VALUES) {
                warnings.add("The sites " + first + " and " + site + " are probably one place, but this command"
                        + " treats them as two. Use one spelling in COORDINATOR_SITE.");
            }
        }
        drainedLabels.stream()
                .filter(label -> undrained.contains(label) && !label.equals(ownDrain))
                .forEach(label ->
                        warnings.add(label + " is drained, except for " + count(undrained.count(label), "instance")
                                + ". This command moves no primary there, but a failover can. Repeat or undo: coordctl drain --label "
                                + label));
        return warnings;
    }

    /** Says that no instance has the label, or this value of it, and what they have instead. */
    String noInstanceWith(Optional<String> value) {
        return "No instance has the label " + key
                + value.map(text -> "=" + text).orElse("") + " in "
                + count(pools, "pool") + (prefix.isEmpty() ? "" : " with the prefix " + prefix) + " that you may read."
                + (value.isEmpty() || hosts.isEmpty()
                        ? alternatives("Labels", key, keys)
                        : alternatives("Values", value.get(), hosts));
    }

    static String alternatives(String kind, String typed, NavigableSet<String> known) {
        String listed = known.stream().limit(MAX_LISTED_VALUES).collect(Collectors.joining(", "));
        return known.size() > MAX_LISTED_VALUES
                ? SpellingSuggestion.of(typed, known.stream().limit(MAX_HOSTS).toList())
                        .map(near -> " Did you mean " + near + "?")
                        .orElse(" " + kind + ": " + listed + " and more.")
                : known.isEmpty() ? "" : " " + kind + ": " + listed + ".";
    }

    static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
