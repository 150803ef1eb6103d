package dev.coordinator.server.webhook;

import dev.coordinator.lease.ChangeId;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All webhooks of a node. Delivers events while the node is the leader, and stores the progress in the log, for all
 * webhooks together and at most once in {@value #REPORT_INTERVAL_SECONDS} seconds.
 */
public final class Webhooks implements AutoCloseable {

    /** A new leader repeats the deliveries of up to this period, and of one more second while the node rests. */
    private static final long REPORT_INTERVAL_SECONDS = 2;

    /**
     * Time after which a webhook is forgotten that the leader's configuration does not contain. Until then, another
     * node whose configuration contains it continues without a gap when it becomes the leader.
     */
    private static final long FORGET_AFTER_SECONDS = 900;

    private static final Logger LOG = LoggerFactory.getLogger(Webhooks.class);

    private final List<WebhookWorker> workers;
    private final Outbox outbox;
    private final BooleanSupplier leading;
    private final Consumer<DeliveryProgressUpdate> reporting;
    private final Time time;
    private boolean wasLeader;
    private long leaderSince;
    private long reported;

    private Webhooks(
            List<WebhookWorker> webhookWorkers,
            Outbox outbox,
            BooleanSupplier leading,
            Consumer<DeliveryProgressUpdate> reporting,
            Time time) {
        this.workers = List.copyOf(webhookWorkers);
        this.outbox = outbox;
        this.leading = leading;
        this.reporting = reporting;
        this.time = time;
    }

    /**
     * Delivers nothing until {@link #tick} finds that this node is the leader.
     *
     * @param leading whether this node is the leader; must not block
     * @param reporting appends the progress to the log; must not block
     * @throws ConfigurationException if a secret or an authority cannot be used; nothing is left running
     */
    public static Webhooks open(
            List<WebhookSettings> settings,
            Outbox outbox,
            BooleanSupplier leading,
            Consumer<DeliveryProgressUpdate> reporting,
            WebhookContext context)
            throws ConfigurationException {
        List<WebhookWorker> webhookWorkers = new ArrayList<>();
        try {
            for (WebhookSettings each : settings) {
                webhookWorkers.add(new WebhookWorker(each, outbox, context));
            }
        } catch (ConfigurationException unfit) {
            webhookWorkers.forEach(WebhookWorker::close);
            throw unfit;
        }
        Webhooks webhooks = new Webhooks(webhookWorkers, outbox, leading, reporting, context.time());
        outbox.setListener(webhooks::wakeAll);
        return webhooks;
    }

    /**
     * Starts or stops deliveries when the leader has changed, and reports progress. To be called periodically, by one
     * thread at a time. Never blocks.
     */
    public void tick() {
        boolean leads = leading.getAsBoolean();
        long now = time.nanoTime();
        if (leads && !wasLeader) {
            leaderSince = now;
            reported = now - TimeUnit.SECONDS.toNanos(REPORT_INTERVAL_SECONDS);
        }
        wasLeader = leads;
        workers.forEach(leads ? WebhookWorker::start : WebhookWorker::stop);
        if (leads && now - reported >= TimeUnit.SECONDS.toNanos(REPORT_INTERVAL_SECONDS)) {
            reported = now;
            report(now);
        }
    }

    /** Reads the files of secrets and authorities again. May block on the disk. */
    public void reloadFiles() {
        workers.forEach(WebhookWorker::reloadFiles);
    }

    /** Status of each webhook, in the order of the configuration. */
    public List<WebhookStatus> statuses() {
        return workers.stream().map(WebhookWorker::status).toList();
    }

    /** Does not wait for requests in flight. */
    @Override
    public void close() {
        outbox.setListener(() -> {});
        workers.forEach(WebhookWorker::close);
    }

    private void wakeAll() {
        workers.forEach(WebhookWorker::wake);
    }

    private void report(long now) {
        SortedMap<WebhookName, DeliveryProgress> progressByName = new TreeMap<>();
        for (WebhookWorker worker : workers) {
            DeliveryProgress known = outbox.progress(worker.name()).orElse(DeliveryProgress.NONE);
            DeliveryProgress merged = known.max(worker.progress());
            if (!merged.equals(known) || known.equals(DeliveryProgress.NONE)) {
                progressByName.put(worker.name(), merged);
            }
        }
        SortedSet<WebhookName> unknown = new TreeSet<>(outbox.webhooks());
        workers.forEach(worker -> unknown.remove(worker.name()));
        boolean forget = now - leaderSince >= TimeUnit.SECONDS.toNanos(FORGET_AFTER_SECONDS);
        DeliveryProgressUpdate update = new DeliveryProgressUpdate(progressByName, forget ? unknown : new TreeSet<>());
        if (!update.isEmpty()) {
            update.removed().forEach(name -> LOG.info("event=webhook-forgotten webhook={}", name));
            reporting.accept(update);
        }
    }

    /**
     * Dependencies that all webhooks of a node share.
     *
     * @param version of this product, sent to receivers
     * @param random must be safe for use by any thread
     */
    public record WebhookContext(
            String clusterId,
            String version,
            PayloadWriter bodies,
            DeliveryMetrics metrics,
            RandomGenerator random,
            Time time) {}

    /** Writes the bodies of messages. Equal arguments give equal text. Called on any thread; must not block. */
    public interface PayloadWriter {

        /** Body for one event. */
        String event(WebhookName webhook, String deliveryId, Event event);

        /** Body of the notice that some events up to this one may not have been delivered. */
        String missed(WebhookName webhook, String deliveryId, ChangeId upTo);
    }

    /**
     * Status of a webhook on this node.
     *
     * @param queued number of events that wait here, those in flight included
     * @param oldestNanos how long the oldest of them has waited; 0 if none waits
     * @param failing whether the latest attempt failed, and requests are paused
     * @param failure why the latest attempt delivered nothing, also if the receiver rejected it; empty: it succeeded
     * @param reloadFailure why its changed files are not in use; empty: they are
     */
    public record WebhookStatus(
            WebhookName webhook,
            int queued,
            long oldestNanos,
            boolean failing,
            Optional<String> failure,
            Optional<String> reloadFailure) {

        /** Status of a webhook whose files are in use. */
        public WebhookStatus(
                WebhookName webhook, int queued, long oldestNanos, boolean failing, Optional<String> failure) {
            this(webhook, queued, oldestNanos, failing, failure, Optional.empty());
        }

        WebhookStatus withReloadFailure(Optional<String> why) {
            return new WebhookStatus(webhook, queued, oldestNanos, failing, failure, why);
        }
    }

    /** Metrics of deliveries. Called on any thread; must not block. */
    public interface DeliveryMetrics {

        /** An attempt has ended. */
        void attemptEnded(WebhookName webhook, AttemptOutcome outcome, long nanos);

        /** An event will not be delivered. */
        void deadLetter(WebhookName webhook, DeadLetter why);

        /** Events were dropped before they could be delivered. */
        void missed(WebhookName webhook);

        /** Why an event was given up. */
        enum DeadLetter {
            /** The receiver permanently rejected this event. */
            REFUSED,
            /** The time limit for attempts has passed. */
            TOO_OLD,
            /** The receiver wants no more events. */
            GONE
        }

        /** Outcome of an attempt. */
        enum AttemptOutcome {
            /** The receiver accepted the message. */
            DELIVERED,
            /** The receiver permanently rejected the message. */
            REFUSED,
            /** The receiver wants no more events. */
            GONE,
            /** The attempt failed and will be repeated. */
            FAILED
        }
    }
}
