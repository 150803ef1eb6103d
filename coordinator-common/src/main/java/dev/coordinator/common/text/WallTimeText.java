package dev.coordinator.common.text;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Times of the wall clock as text: in UTC and whole seconds, {@code 2026-03-01T12:00:00Z}. */
public final class WallTimeText {

    private WallTimeText() {}

    public static String of(long wallMillis) {
        return Instant.ofEpochMilli(wallMillis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
