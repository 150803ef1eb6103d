package dev.coordinator.server.webhook;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.server.config.Glob;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.outbox.Outbox.QueuedEvent;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.CircuitBreaker.Backoff;
import dev.coordinator.server.webhook.PoolQueues.PoolQueue;
import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import dev.coordinator.server.webhook.WebhookTransport.WebhookMessage;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics.DeadLetter;
import dev.coordinator.server.webhook.Webhooks.WebhookStatus;
import dev.coordinator.time.Time;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which events one receiver gets, and when: one event of each pool at a time, and as many pools in parallel as
 * the settings allow.
 *
 * <p>All methods are called on one thread, except {@link #progress} and {@link #status}. Progress is known only to
 * this node until the log has stored it.
 */
final class WebhookDispatcher {

    /** Maximum number of events that wait here; the others wait in the outbox. */
    static final int MAX_QUEUED = 1_024;

    private static final int MAX_READ = 256;
    private static final Logger LOG = LoggerFactory.getLogger(WebhookDispatcher.class);

    private final WebhookSettings settings;
    private final List<Glob> pools;
    private final Set<ChangeKind> kinds;
    private final WebhookName name;
    private final Outbox outbox;
    private final WebhookClient client;
    private final Executor thread;
    private final WakeupTimer wakeupTimer;
    private final Time time;
    private final DeliveryMetrics metrics;
    private final Backoff backoff;
    private final CircuitBreaker breaker;
    private final long origin;

    private PoolQueues poolQueues = new PoolQueues();
    private ChangeId position = ChangeId.NONE;
    private ChangeId missedUpTo = ChangeId.NONE;
    private ChangeId missedNoticeSentUpTo = ChangeId.NONE;
    private boolean leading;
    private int generation;
    private int inFlight;
    private boolean noticeInFlight;
    private int noticeFailures;
    private long noticeDue;
    private volatile DeliveryProgress progress = DeliveryProgress.NONE;
    private Optional<String> lastFailure = Optional.empty();
    private volatile WebhookStatus status;
    private volatile long oldest;

    /**
     * Sends nothing until {@link #start} is called.
     *
     * @param thread runs callbacks on the dispatcher's own thread
     */
    WebhookDispatcher(
            WebhookSettings settings,
            Outbox outbox,
            WebhookClient client,
            Executor thread,
            WakeupTimer wakeupTimer,
            Backoff backoff,
            Time time) {
        this.settings = settings;
        this.name = new WebhookName(settings.name());
        this.pools =
                Arrays.stream(settings.pools().split(",", -1)).map(Glob::parse).toList();
        this.kinds = Set.copyOf(settings.events());
        this.outbox = outbox;
        this.client = client;
        this.thread = thread;
        this.wakeupTimer = wakeupTimer;
        this.time = time;
        this.metrics = client.metrics();
        this.backoff = backoff;
        this.breaker = new CircuitBreaker(name, settings.host(), backoff);
        this.origin = time.nanoTime();
        this.status = new WebhookStatus(name, 0, 0, false, Optional.empty());
    }

    /** Starts to send, from the given progress: this node became the leader. */
    void start(DeliveryProgress from) {
        stop();
        leading = true;
        position = from.next();
        missedUpTo = from.missedUpTo();
        missedNoticeSentUpTo = from.missedNoticeSentUpTo();
        sendReady();
    }

    /**
     * Stops sending, because this node is no longer the leader. The events remain in the outbox of every node. Results
     * of requests in flight are ignored.
     */
    void stop() {
        leading = false;
        generation++;
        poolQueues = new PoolQueues();
        inFlight = 0;
        noticeInFlight = false;
        noticeFailures = 0;
        noticeDue = 0;
        breaker.reset();
        lastFailure = Optional.empty();
        position = ChangeId.NONE;
        missedUpTo = ChangeId.NONE;
        missedNoticeSentUpTo = ChangeId.NONE;
        publishProgress();
    }

    /** Progress of the deliveries. May be called on any thread. */
    DeliveryProgress progress() {
        return progress;
    }

    /** Status of the deliveries. May be called on any thread. */
    WebhookStatus status() {
        WebhookStatus last = status;
        long waited = last.queued() == 0 ? 0 : Math.max(1, time.nanoTime() - oldest);
        return new WebhookStatus(name, last.queued(), waited, last.failing(), last.failure());
    }

    /** Sends what can be sent now. */
    void sendReady() {
        if (leading) {
            readOutbox();
            while (canSend() && sendNext()) {
                readOutbox();
            }
            publishProgress();
            scheduleWakeup();
        }
    }

    private long now() {
        return time.nanoTime() - origin;
    }

    private void readOutbox() {
        outbox.progress(name).ifPresent(this::applyReplicatedProgress);
        while (poolQueues.size() < MAX_QUEUED) {
            List<QueuedEvent> more = outbox.events(position, Math.min(MAX_READ, MAX_QUEUED - poolQueues.size()));
            if (more.isEmpty()) {
                return;
            }
            more.forEach(this::enqueue);
        }
    }

    /**
     * Progress in the log takes precedence: another leader may have delivered more, and events that were dropped can no
     * longer be delivered.
     */
    private void applyReplicatedProgress(DeliveryProgress replicated) {
        position = position.later(replicated.next());
        missedNoticeSentUpTo = missedNoticeSentUpTo.later(replicated.missedNoticeSentUpTo());
        if (replicated.missedUpTo().compareTo(missedUpTo) > 0) {
            missedUpTo = replicated.missedUpTo();
            if (replicated.isMissedNoticePending()) {
                LOG.warn("event=webhook-missed webhook={} up-to={}", name, missedUpTo);
                metrics.missed(name);
            }
        }
    }

    private void enqueue(QueuedEvent queued) {
        position = queued.event().id().next();
        if (isWanted(queued.event().change())) {
            if (breaker.isGone()) {
                recordDeadLetter(queued, DeadLetter.GONE);
            } else {
                poolQueues.add(queued);
            }
        }
    }

    private boolean isWanted(Change change) {
        return kinds.contains(change.kind())
                && Glob.anyMatches(pools, change.pool().value());
    }

    private boolean canSend() {
        int allowed = breaker.isFailing() ? 1 : settings.maxInFlight();
        return !breaker.isGone() && inFlight < allowed && breaker.remainingPause(now()) == 0;
    }

    private boolean sendNext() {
        if (missedUpTo.compareTo(missedNoticeSentUpTo) > 0 && !noticeInFlight && noticeDue <= now()) {
            sendMissedNotice();
            return true;
        }
        Optional<PoolQueue> poolQueue = poolQueues.take(now());
        poolQueue.ifPresent(this::sendEvent);
        return poolQueue.isPresent();
    }

    private void sendMissedNotice() {
        ChangeId upTo = missedUpTo;
        noticeInFlight = true;
        send(client.missed(upTo), (result, sentAt) -> missedNoticeEnded(upTo, result, sentAt));
    }

    private void sendEvent(PoolQueue poolQueue) {
        send(client.event(poolQueue.head().event()), (result, sentAt) -> eventEnded(poolQueue, result, sentAt));
    }

    private interface DeliveryCallback {
        void handle(DeliveryResult result, long sentAt);
    }

    private void send(WebhookMessage message, DeliveryCallback handler) {
        inFlight++;
        int of = generation;
        long sentAt = now();
        client.send(
                message,
                result -> thread.execute(() -> {
                    if (of == generation) {
                        inFlight--;
                        lastFailure = result.failure();
                        handler.handle(result, sentAt);
                        sendReady();
                    }
                }));
    }

    private void missedNoticeEnded(ChangeId upTo, DeliveryResult result, long sentAt) {
        noticeInFlight = false;
        switch (result.verdict()) {
            case DELIVERED, REFUSED -> {
                breaker.recordResponse();
                noticeFailures = 0;
                missedNoticeSentUpTo = missedNoticeSentUpTo.later(upTo);
            }
            case GONE -> receiverGone();
            case FAILED -> {
                breaker.recordFailure(sentAt, now(), result);
                noticeFailures++;
                noticeDue = now() + backoff.delayNanos(noticeFailures, result.retryDelay());
            }
        }
    }

    private void eventEnded(PoolQueue poolQueue, DeliveryResult result, long sentAt) {
        switch (result.verdict()) {
            case DELIVERED -> {
                breaker.recordResponse();
                poolQueues.removeHead(poolQueue);
            }
            case REFUSED -> {
                breaker.recordResponse();
                deadLetter(poolQueue, DeadLetter.REFUSED, result.why());
            }
            case GONE -> receiverGone();
            case FAILED -> {
                breaker.recordFailure(sentAt, now(), result);
                long tooOld = time.nanoTime() - settings.giveUpAfter().toNanos();
                if (poolQueue.head().nanos() - tooOld < 0) {
                    deadLetter(poolQueue, DeadLetter.TOO_OLD, result.why());
                } else {
                    poolQueues.retryLater(
                            poolQueue, now() + backoff.delayNanos(poolQueue.countFailure(), result.retryDelay()));
                }
                expireOlderThan(tooOld, result.why());
            }
        }
    }

    /** Events for the same receiver that are at least as old are given up without a further attempt. */
    private void expireOlderThan(long nanos, String why) {
        Optional<PoolQueue> poolQueue = poolQueues.takeOlder(nanos);
        while (poolQueue.isPresent()) {
            deadLetter(poolQueue.get(), DeadLetter.TOO_OLD, why);
            poolQueue = poolQueues.takeOlder(nanos);
        }
    }

    private void deadLetter(PoolQueue poolQueue, DeadLetter why, String last) {
        QueuedEvent given = poolQueue.head();
        poolQueues.removeHead(poolQueue);
        Change change = given.event().change();
        LOG.warn(
                "event=webhook-dead-letter webhook={} id={} pool={} kind={} why=\"{}\"",
                name,
                given.event().id(),
                change.pool(),
                change.kind(),
                last);
        recordDeadLetter(given, why);
    }

    /**
     * The receiver has seen the events that it rejected. Of the others, it will receive a notice that they are missing.
     */
    private void recordDeadLetter(QueuedEvent given, DeadLetter why) {
        metrics.deadLetter(name, why);
        if (why != DeadLetter.REFUSED) {
            missedUpTo = missedUpTo.later(given.event().id());
        }
    }

    /** Sends nothing more while this node is the leader. Requests in flight finish, and their results are ignored. */
    private void receiverGone() {
        breaker.markGone();
        generation++;
        inFlight = 0;
        noticeInFlight = false;
        poolQueues.all().forEach(each -> recordDeadLetter(each, DeadLetter.GONE));
        poolQueues = new PoolQueues();
    }

    private void publishProgress() {
        Optional<QueuedEvent> first = poolQueues.first();
        ChangeId next = first.map(queued -> queued.event().id()).orElse(position);
        oldest = first.map(QueuedEvent::nanos).orElse(0L);
        status = new WebhookStatus(name, poolQueues.size(), 0, breaker.isFailing(), lastFailure);
        progress = new DeliveryProgress(next, missedUpTo, missedNoticeSentUpTo);
    }

    private void scheduleWakeup() {
        OptionalLong due = poolQueues.nextDue();
        long now = now();
        boolean isNoticePending = missedUpTo.compareTo(missedNoticeSentUpTo) > 0 && !noticeInFlight;
        long wanted = Long.MAX_VALUE;
        if (poolQueues.isReady()) {
            wanted = now;
        }
        if (due.isPresent()) {
            wanted = Math.min(wanted, due.getAsLong());
        }
        if (isNoticePending) {
            wanted = Math.min(wanted, noticeDue);
        }
        boolean full = inFlight >= (breaker.isFailing() ? 1 : settings.maxInFlight());
        if (wanted < Long.MAX_VALUE && !full && !breaker.isGone()) {
            wakeupTimer.after(Math.max(1, Math.max(wanted - now, breaker.remainingPause(now))), this::sendReady);
        }
    }

    /** Timer that runs a task later, on the dispatcher's thread. Each new task replaces the previous one. */
    interface WakeupTimer {

        void after(long nanos, Runnable task);
    }
}
