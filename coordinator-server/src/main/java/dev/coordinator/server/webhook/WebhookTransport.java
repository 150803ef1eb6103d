package dev.coordinator.server.webhook;

import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import dev.coordinator.server.webhook.WebhookTransport.WebhookMessage;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics.AttemptOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Sends messages to a receiver. */
interface WebhookTransport {

    /**
     * Makes one attempt. Calls the callback once, on any thread, possibly this one. Never throws, and always ends
     * within a time limit.
     */
    void send(WebhookMessage message, Consumer<DeliveryResult> callback);

    /**
     * Message to a receiver.
     *
     * @param id the same for every attempt, also by later leaders
     * @param body the same for every attempt, also by later leaders
     */
    record WebhookMessage(String id, String body) {}

    /**
     * Result of one attempt to deliver a message.
     *
     * @param why description without any part of the request or response that may be secret
     * @param retryDelay delay before the next attempt that the receiver requested
     */
    record DeliveryResult(AttemptOutcome verdict, String why, Duration retryDelay) {

        /** The receiver responded with that status. */
        static DeliveryResult ofStatus(int status, Duration retryAfter) {
            AttemptOutcome verdict = switch (status) {
                case 410 -> AttemptOutcome.GONE;
                case 400, 413, 415, 422 -> AttemptOutcome.REFUSED;
                default -> status >= 200 && status < 300 ? AttemptOutcome.DELIVERED : AttemptOutcome.FAILED;
            };
            return new DeliveryResult(verdict, "status " + status, retryAfter);
        }

        /** Returns why nothing was delivered; empty: the message was delivered. */
        Optional<String> failure() {
            return verdict == AttemptOutcome.DELIVERED ? Optional.empty() : Optional.of(why);
        }

        /** There was no response. */
        static DeliveryResult noResponse(String why) {
            return new DeliveryResult(AttemptOutcome.FAILED, why, Duration.ZERO);
        }
    }
}
