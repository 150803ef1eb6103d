package dev.coordinator.server.metrics;

import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics.AttemptOutcome;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics.DeadLetter;
import dev.coordinator.server.webhook.Webhooks.WebhookStatus;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.function.Supplier;

/** Metrics of webhook deliveries, recorded by the leader. */
public final class WebhookMetrics implements DeliveryMetrics {

    private static final String WEBHOOK = "webhook";
    private static final double[] UPPER_BOUNDS_SECONDS = {0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30};

    private final MetricFactory metrics;
    private final Counter deliveries;
    private final Counter deadLetters;
    private final Counter missed;
    private final Histogram duration;

    WebhookMetrics(MetricFactory metrics) {
        this.metrics = metrics;
        deliveries = metrics.counter(
                "coordinator_webhook_deliveries_total",
                "Delivery attempts, by outcome; failed ones are retried.",
                WEBHOOK,
                "outcome");
        deadLetters = metrics.counter(
                "coordinator_webhook_dead_letters_total",
                "Events that will not be delivered, by reason.",
                WEBHOOK,
                "reason");
        missed = metrics.counter(
                "coordinator_webhook_missed_total",
                "How often events were dropped before delivery because the queue was full.",
                WEBHOOK);
        duration = metrics.histogram(
                "coordinator_webhook_delivery_duration_seconds",
                "Duration of delivery attempts.",
                Unit.SECONDS,
                UPPER_BOUNDS_SECONDS,
                WEBHOOK);
    }

    /** Registers the gauges of these webhooks, and their counters at 0. {@code waiting} is called at every scrape. */
    public void registerGauges(List<String> webhooks, Supplier<List<WebhookStatus>> queueStatus) {
        metrics.labeledGauge(
                "coordinator_webhook_queue",
                "Events in this node's delivery queue, those in delivery included.",
                WEBHOOK,
                () -> queueStatus.get().stream()
                        .map(each -> MetricFactory.Point.of(each.webhook().value(), each.queued())));
        metrics.labeledGauge(
                "coordinator_webhook_lag_seconds",
                "Age of the oldest event in the queue; 0 if the queue is empty.",
                WEBHOOK,
                () -> queueStatus.get().stream()
                        .map(each -> MetricFactory.Point.of(
                                each.webhook().value(), Unit.nanosToSeconds(each.oldestNanos()))));
        metrics.labeledGauge(
                "coordinator_webhook_failing",
                "1 if the latest delivery attempt failed, else 0.",
                WEBHOOK,
                () -> queueStatus.get().stream()
                        .map(each -> MetricFactory.Point.of(each.webhook().value(), each.failing())));
        metrics.labeledGauge(
                "coordinator_webhook_files_failing",
                "1 while a webhook's changed files can't be used and it continues with the previous ones, else 0.",
                WEBHOOK,
                () -> queueStatus.get().stream()
                        .map(each -> MetricFactory.Point.of(
                                each.webhook().value(), each.reloadFailure().isPresent())));
        for (String webhook : webhooks) {
            for (AttemptOutcome outcome : AttemptOutcome.values()) {
                deliveries.labelValues(webhook, CheckInMetrics.label(outcome));
            }
            for (DeadLetter reason : DeadLetter.values()) {
                deadLetters.labelValues(webhook, CheckInMetrics.label(reason));
            }
            missed.labelValues(webhook);
        }
    }

    @Override
    public void attemptEnded(WebhookName webhook, AttemptOutcome outcome, long nanos) {
        deliveries.labelValues(webhook.value(), CheckInMetrics.label(outcome)).inc();
        duration.labelValues(webhook.value()).observe(Unit.nanosToSeconds(nanos));
    }

    @Override
    public void deadLetter(WebhookName webhook, DeadLetter reason) {
        deadLetters.labelValues(webhook.value(), CheckInMetrics.label(reason)).inc();
    }

    @Override
    public void missed(WebhookName webhook) {
        missed.labelValues(webhook.value()).inc();
    }
}
