package dev.coordinator.client.internal.job;

import dev.coordinator.v1.JobIncidentKind;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How a run has ended. All readers of the pool see it.
 *
 * @param incident empty after a success
 * @param errorOutput the type of its exception, or the last lines of its standard error; may be empty
 * @param blamesInstance whether it has probably failed only on this instance, which then gives way without further failures
 */
public record RunEnd(
        Optional<JobIncidentKind> incident, OptionalInt exitStatus, String errorOutput, boolean blamesInstance) {}
