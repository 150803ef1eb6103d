package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.message.WebhookEventJson;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.WebhookSettings;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.server.metrics.WebhookMetrics;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.replication.CommandPipeline;
import dev.coordinator.server.webhook.Webhooks;
import dev.coordinator.server.webhook.Webhooks.WebhookContext;
import dev.coordinator.time.Time;
import java.security.SecureRandom;
import java.util.stream.Collectors;

/** Creates the webhooks of a node with their settings, message bodies and metrics. */
final class WebhookFactory {

    private WebhookFactory() {}

    /**
     * Opens them; they deliver once {@link Webhooks#tick} is called, and stop with {@code threads}.
     *
     * @throws ConfigurationException if a file that the configuration names can't be used
     */
    static Webhooks open(
            NodeConfiguration configuration,
            Outbox outbox,
            CommandPipeline commandPipeline,
            WebhookMetrics metrics,
            NodeExecutors threads,
            Time time)
            throws ConfigurationException {
        Webhooks webhooks = Webhooks.open(
                configuration.webhooks(),
                outbox,
                commandPipeline::isLeader,
                commandPipeline::proposeDeliveryProgress,
                context(configuration, metrics, time));
        metrics.registerGauges(
                configuration.webhooks().stream().map(WebhookSettings::name).toList(), webhooks::statuses);
        threads.onClose(webhooks::close);
        threads.everySecond(webhooks::reloadFiles);
        return webhooks;
    }

    /** @throws ConfigurationException if a file that the configuration names can't be used */
    static void requireFiles(NodeConfiguration configuration, Time time) throws ConfigurationException {
        Webhooks.open(
                        configuration.webhooks(),
                        new Outbox(time),
                        () -> false,
                        deliveryProgressUpdate -> {},
                        context(configuration, new MetricsRegistry(ServerVersion.current()).webhooks(), time))
                .close();
    }

    private static WebhookContext context(NodeConfiguration configuration, WebhookMetrics metrics, Time time) {
        String cluster = configuration.cluster().id();
        return new WebhookContext(
                cluster,
                ServerVersion.current(),
                new WebhookEventJson(
                        cluster,
                        configuration.webhooks().stream()
                                .filter(webhook -> webhook.format() == WebhookSettings.BodyFormat.SLACK)
                                .map(WebhookSettings::name)
                                .collect(Collectors.toSet())),
                metrics,
                new SecureRandom(),
                time);
    }
}
