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
 * <p>On a standby, the call throws {@link NotPrimaryException}, and a method of a controller responds with 503. Only the
 * runs of the scheduler are skipped, and the {@code void} calls of a runner or of a listener of the start.
 *
 * <p>A {@code Scheduled} method with {@code cron}, or with a delay or rate of a minute or more, is a recorded job. A new
 * primary makes up its latest missed run, and never starts a finished one again. A parameter of type {@link
 * java.time.Instant} receives the due time, for use as an idempotency key.
 *
 * <p>The lease is released only after the method has returned. Its thread is interrupted when the lease has ended, but not
 * for a shutdown. The transactions that are open at the interrupt roll back.
 *
 * <p>As with {@code @Transactional}, Spring doesn't intercept {@code this.sendInvoices()}. So the application doesn't start
 * if the caller is unguarded, has another pool, or lacks the fence.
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
     * <p>After this time the thread is interrupted. If the method has not ended 10 s later, the instance is unelectable in
     * the pool until it has, so the lease expires. With {@code coordinator.enabled=false}, the thread is only interrupted.
     */
    String maxDuration() default "";

    /**
     * Name under which the runs of a {@code @Scheduled} method are recorded in the cluster: 1 to 64 characters of
     * {@code [A-Za-z0-9._:-]}, unique in the application. It keeps the record when the method is renamed, and makes a job
     * of a method with a shorter delay. May contain placeholders. Default: the class and the method, as in {@code
     * Invoices::send}.
     */
    String job() default "";

    /**
     * How long after its due time a run of the job may still start; from 1 s to 365 days. Default: {@code
     * "24h"}. May contain placeholders.
     */
    String catchUp() default "";

    /** Whether an interrupted run of the job starts again, at most twice. Default: it is only reported. */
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
