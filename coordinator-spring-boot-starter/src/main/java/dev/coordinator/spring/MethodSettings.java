package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.internal.job.JobDefinition;
import dev.coordinator.client.internal.job.JobSchedule;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Settings of a {@link PrimaryOnly} method, with placeholders resolved.
 *
 * @param pool empty for the pool of the application
 * @param job empty if its runs are not recorded
 */
record MethodSettings(
        Optional<String> pool, Optional<Duration> maxDuration, boolean handlesRequests, Optional<JobAttributes> job) {

    /** Attributes of a recorded job, apart from its schedule. */
    record JobAttributes(String name, Duration catchUp, boolean repeatsInterrupted) {

        JobDefinition on(JobSchedule schedule, String scheduleText) {
            return new JobDefinition(name, schedule, catchUp, repeatsInterrupted, scheduleText);
        }
    }

    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofDays(365);

    /** @throws IllegalArgumentException if an attribute of the annotation is invalid */
    static MethodSettings of(Method method, Environment environment) {
        PrimaryOnly annotation =
                Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, PrimaryOnly.class));
        return new MethodSettings(
                resolve(annotation.pool(), environment)
                        .map(pool -> Member.of(pool, "any").pool()),
                resolve(annotation.maxDuration(), environment)
                        .map(text -> duration("maxDuration", text, SHORTEST, "1ms")),
                WebRequests.areHandledBy(method),
                job(method, annotation, environment));
    }

    private static Optional<JobAttributes> job(Method method, PrimaryOnly annotation, Environment environment) {
        Optional<String> name = resolve(annotation.job(), environment).map(JobDefinition::checkName);
        Optional<Duration> catchUp = resolve(annotation.catchUp(), environment)
                .map(text -> duration("catchUp", text, JobDefinition.MIN_CATCH_UP, "1s"));
        if (name.isEmpty()) {
            require(catchUp.isEmpty() && !annotation.repeatInterrupted(), "catchUp and repeatInterrupted need a job");
            return Optional.empty();
        }
        Set<Scheduled> schedules = AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class);
        require(schedules.size() == 1, "a job needs exactly one @Scheduled");
        Scheduled scheduled = schedules.iterator().next();
        require(
                scheduled.fixedRate() < 0
                        && scheduled.fixedRateString().isEmpty()
                        && (!scheduled.cron().isEmpty()
                                || scheduled.fixedDelay() >= 0
                                || !scheduled.fixedDelayString().isEmpty()),
                "a job needs cron or fixedDelay");
        require(
                Set.of(Epoch.class, Instant.class).containsAll(List.of(method.getParameterTypes())),
                "a job can have only an Instant and an Epoch as parameters");
        require(
                !AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        && !AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class),
                "a job can't be @Async, because it would be recorded as finished before its work has ended");
        return Optional.of(new JobAttributes(
                name.get(), catchUp.orElse(JobDefinition.DEFAULT_CATCH_UP), annotation.repeatInterrupted()));
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static Optional<String> resolve(String attribute, Environment environment) {
        return Optional.of(environment.resolveRequiredPlaceholders(attribute).strip())
                .filter(text -> !text.isEmpty());
    }

    private static Duration duration(String attribute, String text, Duration shortest, String shortestText) {
        String problem = attribute + " must be from " + shortestText + " to 365d, with a unit as in 90s or 10m, was '"
                + text + "'";
        Duration duration;
        try {
            duration = DurationStyle.detectAndParse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
        boolean hasUnit = Character.isLetter(text.charAt(text.length() - 1));
        if (!hasUnit || duration.compareTo(shortest) < 0 || duration.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(problem);
        }
        return duration;
    }
}
