package dev.coordinator.spring;

import dev.coordinator.client.Member;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;

/**
 * Settings of a {@link PrimaryOnly} method, with placeholders resolved.
 *
 * @param pool empty for the pool of the application
 */
record MethodSettings(Optional<String> pool, Optional<Duration> maxDuration, boolean handlesRequests) {

    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofDays(365);

    /** @throws IllegalArgumentException if an attribute of the annotation is invalid */
    static MethodSettings of(Method method, Environment environment) {
        PrimaryOnly annotation =
                Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, PrimaryOnly.class));
        return new MethodSettings(
                resolve(annotation.pool(), environment)
                        .map(pool -> Member.of(pool, "any").pool()),
                resolve(annotation.maxDuration(), environment).map(MethodSettings::duration),
                WebRequests.areHandledBy(method));
    }

    private static Optional<String> resolve(String attribute, Environment environment) {
        return Optional.of(environment.resolveRequiredPlaceholders(attribute).strip())
                .filter(text -> !text.isEmpty());
    }

    private static Duration duration(String text) {
        String problem = "maxDuration must be from 1ms to 365d, with a unit as in 90s or 10m, was '" + text + "'";
        Duration duration;
        try {
            duration = DurationStyle.detectAndParse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
        boolean hasUnit = Character.isLetter(text.charAt(text.length() - 1));
        if (!hasUnit || duration.compareTo(SHORTEST) < 0 || duration.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(problem);
        }
        return duration;
    }
}
