package dev.coordinator.server.webhook;

import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.CircuitBreaker.Backoff;
import dev.coordinator.server.webhook.WebhookDispatcher.WakeupTimer;
import dev.coordinator.server.webhook.Webhooks.WebhookContext;
import dev.coordinator.server.webhook.Webhooks.WebhookStatus;
import dev.coordinator.time.Time;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Worker for one webhook, with threads of its own: one decides what to send, and each request in flight has one,
 * which waits for DNS and the receiver.
 */
final class WebhookWorker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WebhookWorker.class);
    private static final long IDLE_SECONDS = 30;

    private final WebhookName name;
    private final Outbox outbox;
    private final ScheduledExecutorService thread;
    private final ThreadPoolExecutor sending;
    private final HttpWebhookTransport sender;
    private final WebhookDispatcher dispatcher;
    private final AtomicBoolean wakePending = new AtomicBoolean();
    private boolean started;

    WebhookWorker(WebhookSettings settings, Outbox outbox, WebhookContext context) throws ConfigurationException {
        this.name = new WebhookName(settings.name());
        this.outbox = outbox;
        Time time = context.time();
        thread = time.newScheduler(
                Thread.ofPlatform().daemon().name("webhook-" + name).factory());
        sending = new ThreadPoolExecutor(
                settings.maxInFlight(),
                settings.maxInFlight(),
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform()
                        .daemon()
                        .name("webhook-" + name + "-sending")
                        .factory());
        sending.allowCoreThreadTimeOut(true);
        try {
            sender = new HttpWebhookTransport(settings, sending, thread, context.version(), time);
        } catch (ConfigurationException unusable) {
            stopThreads();
            throw unusable;
        }
        WebhookClient client =
                new WebhookClient(context.clusterId(), name, context.bodies(), sender, context.metrics(), time);
        dispatcher = new WebhookDispatcher(
                settings,
                outbox,
                client,
                this::run,
                new ExecutorWakeupTimer(thread, this::guarded),
                new Backoff(context.random()),
                time);
    }

    WebhookName name() {
        return name;
    }

    /**
     * Starts to send if this node is the leader, as soon as the log contains the webhook's progress. Called by one
     * thread at a time, like {@link #stop}.
     */
    void start() {
        Optional<DeliveryProgress> from = started ? Optional.empty() : outbox.progress(name);
        if (from.isPresent()) {
            started = true;
            run(() -> dispatcher.start(from.get()));
        }
    }

    /** Stops sending, because this node is no longer the leader. */
    void stop() {
        if (started) {
            started = false;
            run(dispatcher::stop);
        }
    }

    /** Checks for new events. */
    void wake() {
        if (wakePending.compareAndSet(false, true)) {
            run(() -> {
                wakePending.set(false);
                dispatcher.sendReady();
            });
        }
    }

    /** Reads the files of secrets and authorities again. May block on the disk. */
    void reloadFiles() {
        sender.reloadFiles();
    }

    DeliveryProgress progress() {
        return dispatcher.progress();
    }

    WebhookStatus status() {
        return dispatcher.status().withReloadFailure(sender.reloadFailure());
    }

    @Override
    public void close() {
        stopThreads();
        sender.close();
    }

    private void stopThreads() {
        thread.shutdownNow();
        sending.shutdownNow();
    }

    /** Tasks that arrive after the node has stopped are discarded. */
    private void run(Runnable task) {
        try {
            thread.execute(guarded(task));
        } catch (RejectedExecutionException closed) {
            // The next leader sends what is left.
        }
    }

    /** A defect ends the deliveries to one receiver by this leader; the next leader continues. */
    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException failed) {
                LOG.error("event=webhook-broken webhook={}", name, failed);
            }
        };
    }

    /** Timer on the thread of an executor. To be set only on that thread. */
    static final class ExecutorWakeupTimer implements WakeupTimer {

        private final ScheduledExecutorService thread;
        private final UnaryOperator<Runnable> guarded;
        private @Nullable ScheduledFuture<?> set;

        ExecutorWakeupTimer(ScheduledExecutorService thread, UnaryOperator<Runnable> guarded) {
            this.thread = thread;
            this.guarded = guarded;
        }

        @Override
        public void after(long nanos, Runnable task) {
            if (set != null) {
                set.cancel(false);
            }
            try {
                set = thread.schedule(guarded.apply(task), nanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closed) {
                set = null;
            }
        }
    }
}
