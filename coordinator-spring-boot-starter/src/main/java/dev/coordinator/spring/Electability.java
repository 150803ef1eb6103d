package dev.coordinator.spring;

import dev.coordinator.client.Membership;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Reasons why this instance must not be primary of a pool: one that the application has declared, and runs that exceed
 * their maximum duration. The end of one reason doesn't end the other.
 */
final class Electability {

    private static final Log LOG = LogFactory.getLog(Electability.class);
    private static final Duration REST = Duration.ofSeconds(1);
    private static final int MAX_REASON = 256;

    private final Supplier<Optional<Membership>> joined;
    private final Time time;
    private Optional<String> declared = Optional.empty();
    private Optional<String> overrun = Optional.empty();
    private int overruns;

    Electability(Supplier<Optional<Membership>> joined, Time time) {
        this.joined = joined;
        this.time = time;
    }

    /** @param reason empty if the application declares that the instance may be primary */
    synchronized void declare(Optional<String> reason) {
        report(reason.or(() -> overrun));
        declared = reason;
    }

    /** Returns a limit for a run in the current thread. */
    Limit limit(String method, Duration duration) {
        return new Limit(method, duration);
    }

    private void report(Optional<String> reason) {
        joined.get().ifPresent(membership -> reason.ifPresentOrElse(membership::unelectable, membership::electable));
    }

    private synchronized void beginOverrun(String reason) {
        overruns++;
        overrun = Optional.of(reason.substring(Math.max(0, reason.length() - MAX_REASON)));
        report(declared.or(() -> overrun));
    }

    /** Waits for the release, because the client keeps the lease of an instance that is electable again before it. */
    private synchronized void endOverrun() {
        if (joined.get().filter(Membership::isPrimary).isPresent()) {
            Future<?> unused = time.schedule(REST, this::endOverrun);
        } else if (--overruns == 0) {
            overrun = Optional.empty();
            report(declared);
        }
    }

    /** Maximum duration of one run. */
    final class Limit {

        private final Thread thread = Thread.currentThread();
        private final String method;
        private final Duration duration;
        private Optional<Future<?>> timer = Optional.empty();
        private boolean ended;
        private boolean exceeded;

        private Limit(String method, Duration duration) {
            this.method = method;
            this.duration = duration;
        }

        synchronized void start() {
            timer = Optional.of(time.schedule(duration, this::exceed));
        }

        /** Returns whether the thread was interrupted for this limit. */
        synchronized boolean end() {
            ended = true;
            timer.ifPresent(pending -> pending.cancel(false));
            if (exceeded) {
                Future<?> unused = time.schedule(REST, Electability.this::endOverrun);
            }
            return exceeded;
        }

        private synchronized void exceed() {
            if (ended) {
                return;
            }
            exceeded = true;
            String reason = method + " has exceeded its maximum duration of " + duration.toMillis() + " ms";
            beginOverrun(reason);
            thread.interrupt();
            // A log that blocks must not delay the timer thread.
            ForkJoinPool.commonPool()
                    .execute(() -> LOG.warn(reason + ": interrupted it; unelectable until it has ended"));
        }
    }
}
