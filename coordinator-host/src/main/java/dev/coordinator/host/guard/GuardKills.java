package dev.coordinator.host.guard;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.ServicePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a guard has had to kill, by its reports {@code killed}.
 *
 * @param after the time from the request to stop until the kill; empty if no time limit was reached
 * @param cgroups those of a group that still had a process
 */
record GuardKills(Optional<Duration> after, Set<Path> cgroups) {

    static final GuardKills NONE = new GuardKills(Optional.empty(), Set.of());

    GuardKills with(String report) {
        List<String> words = Splitter.on(' ').limit(2).splitToList(report);
        return new GuardKills(
                words.getFirst().equals("leftovers")
                        ? Optional.empty()
                        : Optional.of(Duration.ofMillis(10 * Long.parseLong(words.getFirst()))),
                ImmutableSet.<Path>builder()
                        .addAll(cgroups)
                        .addAll(words.stream().skip(1).map(Path::of).iterator())
                        .build());
    }

    boolean includes(GatedUnit unit) {
        return unit.cgroup().filter(cgroups::contains).isPresent();
    }

    Optional<String> ofProgram() {
        return after.map(time -> "processes that " + cause(time));
    }

    private static String cause(Duration time) {
        return time.isZero() ? "had no time to stop" : "had not stopped within " + DurationText.rough(time.toMillis());
    }

    /** The unit of an address has no work to lose. */
    Optional<String> ofGroup(ServicePlan plan) {
        String names = plan.units().stream()
                .filter(unit -> includes(unit) && !unit.holdsAddress())
                .map(GatedUnit::subject)
                .distinct()
                .collect(Collectors.joining(", "));
        if (names.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(after.map(time -> names + ", which " + cause(time))
                .orElse("the processes that the stop of " + names + " had left behind"));
    }
}
