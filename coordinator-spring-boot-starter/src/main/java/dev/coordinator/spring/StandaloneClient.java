package dev.coordinator.spring;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * {@link Coordinator#standalone()} for an application with {@code coordinator.enabled=false}. Such an application is
 * already primary when its start returns, so that its tests need not wait.
 */
final class StandaloneClient implements AutoCloseable {

    private static final Log LOG = LogFactory.getLog(StandaloneClient.class);

    /** The longest that the client accepts. No other instance waits, so the application may take its time to stop. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofHours(1);

    private final Coordinator client;
    private final CompletableFuture<Epoch> firstGrant = new CompletableFuture<>();

    StandaloneClient(Time time) {
        client = ClientTime.standaloneBuilder(time).closeTimeout(CLOSE_TIMEOUT).connect();
    }

    /** Joins the pool. The listener doesn't receive the first grant: {@link #awaitFirstGrant} returns it. */
    Membership join(Member member, PrimaryListener listener) {
        LOG.warn(
                "coordinator.enabled=false: this instance always acts as primary. Use this for local development only");
        return client.join(member, new PrimaryListener() {
            @Override
            public void onPrimary(Epoch epoch) {
                if (!firstGrant.complete(epoch)) {
                    listener.onPrimary(epoch);
                }
            }

            @Override
            public void onStandby(StandbyReason reason) {
                listener.onStandby(reason);
            }
        });
    }

    Epoch awaitFirstGrant() {
        return firstGrant.join();
    }

    @Override
    public void close() {
        client.close();
    }
}
