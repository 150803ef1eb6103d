package dev.coordinator.common.work;

import com.google.common.collect.Comparators;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.work.GroupSighting.SightedState;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.OptionalLong;

/** Judge of the start of a group on a new primary, from what its host reports over time. Not thread-safe. */
public final class StartWatch {

    /** Longer than a host lets a start take by default. A host that allows more reports that. */
    private static final Duration USUAL_LIMIT = Duration.ofMinutes(11);

    /** A container may crash a few times while its database starts. */
    private static final Duration PART_DOWN_LIMIT = Duration.ofSeconds(45);

    private final String host;
    private final Time time;
    private final long beganNanos;
    private OptionalLong firstDownNanos = OptionalLong.empty();
    private Duration limit = USUAL_LIMIT;
    private GroupSighting latest = new GroupSighting(SightedState.STARTING, "");

    public StartWatch(String host, Time time) {
        this.host = host;
        this.time = time;
        this.beganNanos = time.nanoTime();
    }

    /** Takes the next sighting, and returns whether the verdict is final. */
    public boolean see(GroupSighting sighting) {
        latest = sighting;
        if (sighting.state() == SightedState.PART_DOWN && firstDownNanos.isEmpty()) {
            firstDownNanos = OptionalLong.of(time.nanoTime());
        }
        limit = Comparators.max(limit, sighting.allowedTime());
        return switch (sighting.state()) {
            case STARTING -> time.since(beganNanos).compareTo(limit) >= 0;
            case PART_DOWN -> time.since(firstDownNanos.orElseThrow()).compareTo(PART_DOWN_LIMIT) >= 0;
            case RUNNING, NOT_REPORTED, LEASE_LOST -> true;
        };
    }

    public SightedState state() {
        return latest.state();
    }

    public boolean isSuccess() {
        return state() == SightedState.RUNNING || state() == SightedState.NOT_REPORTED;
    }

    /** The verdict for the operator, without a final full stop. */
    public String text() {
        String reason = latest.reason().isEmpty() ? "" : ": " + latest.reason();
        return switch (state()) {
            case RUNNING -> "The service runs on " + host;
            case NOT_REPORTED -> unknown("that instance doesn't report it");
            case STARTING -> unknown("it is still starting after " + DurationText.write(limit));
            case PART_DOWN -> "Not everything works on " + host + reason;
            case LEASE_LOST -> host + " has lost the lease before its service ran" + reason;
        };
    }

    /** The text if there is no verdict. */
    public String unknown(String why) {
        return "It is unknown whether the service runs on " + host + ", because " + why;
    }
}
