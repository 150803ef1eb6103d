package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.job.internal.JobDefinition;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.event.EventListener;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;

/**
 * Settings of a {@link PrimaryOnly} method, with placeholders resolved.
 *
 * @param name for logs
 * @param pool empty for the pool of the application
 * @param jobName as given, or else made of the class and the method
 */
record MethodSettings(
        String name,
        Optional<String> pool,
        Optional<Duration> maxDuration,
        boolean handlesRequests,
        boolean isScheduled,
        String jobName,
        Recording recording,
        Duration catchUp,
        boolean repeatsInterrupted,
        boolean isFenced) {

    /** How the cluster records the runs. */
    enum Recording {
        NAMED,
        /** It has no name, but an option that only a recorded job can have. */
        WITH_OPTIONS,
        /** Its schedule decides whether it is a job or a poller. */
        UNNAMED,
        /** The same, but an instance that only uses ShedLock may have done a {@code cron} run that seems to be missed. */
        LOCKED
    }

    /** Stands between the class and the method in the name of a job. */
    private static final String SEPARATOR = "::";

    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofDays(365);
    private static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    /** Leaves room for a hash, and for the number of a second job with the same name. */
    private static final int MAX_PLAIN_NAME = 50;

    /**
     * @param type the class of the bean
     * @throws IllegalArgumentException if an attribute of the annotation is invalid
     */
    static MethodSettings of(Method method, Class<?> type, Environment environment) {
        PrimaryOnly annotation =
                Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, PrimaryOnly.class));
        Set<Scheduled> schedules = AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class);
        Optional<String> job = resolve(annotation.job(), environment).map(JobDefinition::checkName);
        Optional<Duration> catchUp = resolve(annotation.catchUp(), environment)
                .map(text -> duration("catchUp", text, JobDefinition.MIN_CATCH_UP, "1s"));
        boolean hasOptions = catchUp.isPresent() || annotation.repeatInterrupted();
        Recording recording = hasOptions ? Recording.WITH_OPTIONS : Recording.UNNAMED;
        if (job.isPresent() || hasOptions) {
            checkJob(method, schedules);
        }
        if (job.isPresent()) {
            recording = Recording.NAMED;
        } else if (MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(SCHEDULER_LOCK)) {
            require(!hasOptions, "with @SchedulerLock, catchUp and repeatInterrupted need a job name");
            recording = Recording.LOCKED;
        }
        return new MethodSettings(
                method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()",
                resolve(annotation.pool(), environment)
                        .map(pool -> Member.of(pool, "any").pool()),
                resolve(annotation.maxDuration(), environment)
                        .map(text -> duration("maxDuration", text, SHORTEST, "1ms")),
                WebRequests.areHandledBy(method),
                !schedules.isEmpty(),
                job.orElseGet(() -> defaultJobName(method, type)),
                recording,
                catchUp.orElse(JobDefinition.DEFAULT_CATCH_UP),
                annotation.repeatInterrupted(),
                annotation.fenced());
    }

    static boolean isDefaultJobName(String job) {
        return job.contains(SEPARATOR);
    }

    private static String defaultJobName(Method method, Class<?> type) {
        String name = ClassUtils.getUserClass(type).getSimpleName() + SEPARATOR + method.getName();
        String plain = name.replaceAll("[^A-Za-z0-9_:]", "_");
        if (plain.equals(name) && name.length() <= MAX_PLAIN_NAME) {
            return name;
        }
        int part = MAX_PLAIN_NAME / 2 - 1;
        return plain.replaceAll("([^:]{" + part + "})[^:]+", "$1") + "." + Integer.toHexString(name.hashCode());
    }

    private static void checkJob(Method method, Set<Scheduled> schedules) {
        require(schedules.size() == 1, "a job needs exactly one @Scheduled");
        Scheduled scheduled = schedules.iterator().next();
        require(
                Math.max(scheduled.fixedDelay(), scheduled.fixedRate()) >= 0
                        || !(scheduled.cron() + scheduled.fixedDelayString() + scheduled.fixedRateString()).isEmpty(),
                "a job needs cron, fixedDelay or fixedRate");
        require(hasParametersOfJob(method), "a job can have only an Instant and an Epoch as parameters");
    }

    static boolean hasParametersOfJob(Method method) {
        return Set.of(Epoch.class, Instant.class).containsAll(List.of(method.getParameterTypes()));
    }

    static boolean isAsync(Method method, Class<?> type) {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    }

    /** Returns the types for which the method is an {@code @EventListener}. */
    static List<Class<?>> listenedEvents(Method method) {
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        if (listener == null) {
            return List.of();
        }
        return List.of(listener.classes().length == 0 ? method.getParameterTypes() : listener.classes());
    }

    static boolean returnsFuture(Method method) {
        Class<?> type = method.getReturnType();
        return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
    }

    /** Whether it returns a future, or a reactive type such as {@code Mono}. */
    static boolean returnsLateResult(Method method) {
        return returnsFuture(method)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) != null;
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static Optional<String> resolve(String attribute, Environment environment) {
        return ClientSettings.text(
                environment.resolveRequiredPlaceholders(attribute).strip());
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
