package dev.coordinator.server.webhook;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.Clocks;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.CircuitBreaker.Backoff;
import dev.coordinator.server.webhook.WebhookDispatcher.WakeupTimer;
import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import dev.coordinator.server.webhook.WebhookTransport.WebhookMessage;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics.AttemptOutcome;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics.DeadLetter;
import dev.coordinator.server.webhook.Webhooks.PayloadWriter;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Webhook dispatcher with a receiver, thread, timer and clock that the test controls. */
final class DispatcherFixture implements WebhookTransport, DeliveryMetrics, PayloadWriter, WakeupTimer {

    static final WebhookName NAME = new WebhookName("pager");

    /** A request without a response so far. */
    record Sent(WebhookMessage webhookMessage, Consumer<DeliveryResult> callback) {

        String body() {
            return webhookMessage.body();
        }
    }

    final Outbox outbox;
    final List<Sent> inFlight = new ArrayList<>();
    final List<String> sent = new ArrayList<>();
    final List<String> metered = new ArrayList<>();
    final WebhookSettings settings;
    WebhookDispatcher webhookDispatcher;
    private final ManualTime manualTime = new ManualTime();
    private final Time time = Clocks.overflowingAfter(Duration.ofSeconds(1), manualTime);
    private long index;
    private Optional<Runnable> timer = Optional.empty();
    private long wakeupAt;

    DispatcherFixture(String pools, List<ChangeKind> events, int maxInFlight) {
        outbox = new Outbox(time);
        settings = new WebhookSettings(
                NAME.value(),
                URI.create("http://localhost:1/secret-path"),
                pools,
                events,
                List.of(Path.of("unused")),
                Optional.empty(),
                Duration.ofSeconds(1),
                Duration.ofMinutes(10),
                maxInFlight,
                true,
                Optional.empty(),
                WebhookSettings.BodyFormat.EVENT);
        webhookDispatcher = another();
        report(DeliveryProgress.NONE);
    }

    static DispatcherFixture leading(int maxInFlight) {
        return leading("*", List.of(ChangeKind.values()), maxInFlight);
    }

    static DispatcherFixture leading(String pools, List<ChangeKind> events, int maxInFlight) {
        DispatcherFixture dispatcherFixture = new DispatcherFixture(pools, events, maxInFlight);
        dispatcherFixture.lead();
        return dispatcherFixture;
    }

    /** Dispatcher of another node with the same outbox. */
    WebhookDispatcher another() {
        return new WebhookDispatcher(
                settings,
                outbox,
                new WebhookClient("c1", NAME, this, this, this, time),
                Runnable::run,
                this,
                new Backoff(new Random(1)),
                time);
    }

    void lead() {
        webhookDispatcher.start(outbox.progress(NAME).orElseThrow());
    }

    /** Commits the dispatcher's reported progress to the log. */
    void report() {
        report(webhookDispatcher.progress());
    }

    private void report(DeliveryProgress deliveryProgress) {
        outbox.applied(
                ++index,
                List.of(),
                new DeliveryProgressUpdate(new TreeMap<>(Map.of(NAME, deliveryProgress)), new TreeSet<>()));
    }

    /**
     * Applies one entry that changes these pools, and lets the dispatcher read it. Events are named by pool and entry.
     */
    void decide(String... pools) {
        List<Change> changes =
                Arrays.stream(pools).map(DispatcherFixture::change).toList();
        outbox.applied(++index, changes, DeliveryProgressUpdate.NONE);
        webhookDispatcher.sendReady();
    }

    long lastIndex() {
        return index;
    }

    private static Change change(String pool) {
        return new Change(
                new PoolName(pool),
                ChangeKind.PAUSED,
                new Trigger(ChangeCause.NONE, Requester.NONE, 0),
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                List.of());
    }

    /** Names of requests in progress. */
    List<String> open() {
        return inFlight.stream().map(Sent::body).toList();
    }

    void respond(String body, int status) {
        respond(body, DeliveryResult.ofStatus(status, Duration.ZERO));
    }

    void respond(String body, DeliveryResult deliveryResult) {
        Sent found = inFlight.stream()
                .filter(each -> each.body().equals(body))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(body + " is not among " + open()));
        inFlight.remove(found);
        found.callback().accept(deliveryResult);
    }

    /** Answers requests in progress and those that follow, up to this number. */
    void respondToAll(int status, int max) {
        for (int i = 0; i < max && !inFlight.isEmpty(); i++) {
            respond(inFlight.get(0).body(), status);
        }
    }

    /** Advances the clock, and runs the timer's task if it is due. */
    void advance(Duration duration) {
        manualTime.advance(duration);
        if (timer.isPresent() && wakeupAt - time.nanoTime() <= 0) {
            Runnable task = timer.get();
            timer = Optional.empty();
            task.run();
        }
    }

    /** Time until the timer fires; empty: never. */
    Optional<Duration> timeToWakeup() {
        return timer.map(set -> Duration.ofNanos(wakeupAt - time.nanoTime()));
    }

    Stream<String> metered(String begin) {
        return metered.stream().filter(each -> each.startsWith(begin));
    }

    @Override
    public void after(long in, Runnable task) {
        timer = Optional.of(task);
        wakeupAt = time.nanoTime() + in;
    }

    @Override
    public void send(WebhookMessage webhookMessage, Consumer<DeliveryResult> callback) {
        sent.add(webhookMessage.body());
        inFlight.add(new Sent(webhookMessage, callback));
    }

    @Override
    public String event(WebhookName webhook, String deliveryId, Event event) {
        return event.change().pool() + "@" + event.id();
    }

    @Override
    public String missed(WebhookName webhook, String deliveryId, ChangeId upTo) {
        return "missed@" + upTo;
    }

    @Override
    public void attemptEnded(WebhookName webhook, AttemptOutcome verdict, long took) {
        metered.add("tried " + verdict);
    }

    @Override
    public void deadLetter(WebhookName webhook, DeadLetter why) {
        metered.add("dead " + why);
    }

    @Override
    public void missed(WebhookName webhook) {
        metered.add("missed");
    }
}
