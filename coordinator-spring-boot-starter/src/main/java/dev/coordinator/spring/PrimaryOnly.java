package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a Spring bean on the primary only.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 60_000)
 * @PrimaryOnly
 * void sendInvoices(Epoch epoch) {
 *     ledger.write(invoice, epoch.number());
 * }
 * }</pre>
 *
 * <p>A parameter of type {@link Epoch} receives the epoch if the caller passes null, as Spring's scheduler does. Other
 * beans can read it from {@link CurrentEpoch}.
 *
 * <p>On a standby, the call throws {@link NotPrimaryException}, and a method of a controller responds with 503. A {@code
 * void} method is skipped instead if a {@code Scheduled} method, an event or a runner has led to the call.
 *
 * <p>The lease is released only after the method has returned. Its thread is interrupted when the lease has ended, and at
 * a shutdown or a release after {@code coordinator.stop-timeout}. None of its transactions commits after that.
 *
 * <p>As with {@code @Transactional}, Spring doesn't intercept {@code this.sendInvoices()}. So the application doesn't start
 * if an unguarded method makes such a call.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface PrimaryOnly {

    /**
     * Pool whose primary runs the method. Default: the pool of the application. Each pool has its own primary and
     * epochs. May contain placeholders, as in {@code "${spring.application.name}/reports"}.
     */
    String pool() default "";

    /**
     * Longest time that one call of the method may take, such as {@code "10m"}; from 1 ms to 365 days. Default: no
     * limit. May contain placeholders.
     *
     * <p>After this time the thread is interrupted, and the instance is unelectable in the pool until the method has
     * ended. The lease isn't renewed meanwhile, and is released only after the method has ended. With {@code
     * coordinator.enabled=false}, the thread is only interrupted.
     */
    String maxDuration() default "";

    /**
     * Name under which the runs of a {@code @Scheduled} method are recorded in the cluster: 1 to 64 characters of
     * {@code [A-Za-z0-9._:-]}, unique in the application. For {@code cron} and {@code fixedDelay}. May contain
     * placeholders. Default: a {@code cron} method is named after its class and itself, and other runs are not recorded.
     *
     * <p>A new primary makes up the latest missed run, and never starts a finished one again. Each due run is done or
     * reported. A parameter of type {@link java.time.Instant} receives the due time, for use as an idempotency key.
     */
    String job() default "";

    /**
     * How long after its due time a run of the {@link #job} may still start; from 1 s to 365 days. Default: {@code
     * "24h"}; a {@code cron} method without a job name has an hour. May contain placeholders.
     */
    String catchUp() default "";

    /** Whether an interrupted run of the {@link #job} starts again, at most twice. Default: it is only reported. */
    boolean repeatInterrupted() default false;

    /**
     * Whether the database rejects the transactions of this call once a later primary has used it. Needs PostgreSQL or
     * MariaDB, with {@code CREATE TABLE fence (pool VARCHAR(253) PRIMARY KEY, epoch BIGINT NOT NULL)}.
     *
     * <p>Work on other threads isn't fenced. The fence covers each connection that the call gets from a {@code
     * DataSource} bean on its own thread, also through JPA. A statement outside of a transaction is fenced as one of its
     * own. The call throws {@link IllegalStateException} if a caller without this fence has a transaction open.
     */
    boolean fenced() default false;
}
