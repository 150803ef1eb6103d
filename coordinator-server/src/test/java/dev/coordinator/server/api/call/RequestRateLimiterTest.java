package dev.coordinator.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.server.api.call.CommandDispatcher.RequestRateLimiter;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.testing.ManualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Request rates per caller: reads are rejected first, renewals of primaries last. */
final class RequestRateLimiterTest {

    private static final QuotaKey NOISY = new QuotaKey("noisy");
    private static final int READS = 50;
    private static final int PRIMARIES = 100;

    private final List<LimitKind> reached = new ArrayList<>();
    private final ManualTime time = new ManualTime();
    private final RequestRateLimiter requestRateLimiter = new RequestRateLimiter(10, reached::add, time);

    @Test
    void readsAreRejectedFirstAndRenewalsOfPrimariesLast() {
        assertThat(taken(READS)).isEqualTo(5);
        assertThat(taken(PRIMARIES)).isEqualTo(5);
        assertThat(reached).hasSize(190).containsOnly(LimitKind.REQUESTS);
    }

    @Test
    void callersHaveIndependentLimits() {
        taken(PRIMARIES);

        assertThat(requestRateLimiter.acquireOrReject(new QuotaKey("quiet"), READS))
                .isEmpty();
    }

    @Test
    void errorHasTheLimitAndARetryDelay() throws Exception {
        taken(PRIMARIES);

        Status error = requestRateLimiter.acquireOrReject(NOISY, PRIMARIES).orElseThrow();

        assertThat(error.getMessage()).isEqualTo("requests: at most 10 requests a second of one caller");
        assertThat(error.getDetails(1).unpack(RetryInfo.class).getRetryDelay())
                .isEqualTo(Duration.newBuilder().setNanos(100_000_000).build());
        time.advance(java.time.Duration.ofMillis(100));
        assertThat(requestRateLimiter.acquireOrReject(NOISY, PRIMARIES)).isEmpty();
        assertThat(requestRateLimiter.acquireOrReject(NOISY, PRIMARIES)).isPresent();
    }

    @Test
    void lowestRateAdmitsEveryKindOfRequestWhenIdle() {
        RequestRateLimiter slow = new RequestRateLimiter(1, reached::add, time);

        assertThat(slow.acquireOrReject(NOISY, READS)).isEmpty();
    }

    @Test
    void noLimitIsSetByDefault() {
        RequestRateLimiter none = new RequestRateLimiter(0, reached::add, time);

        assertThat(IntStream.range(0, 1_000).mapToObj(each -> none.acquireOrReject(NOISY, READS)))
                .allMatch(error -> error.isEmpty());
    }

    private long taken(int share) {
        return IntStream.range(0, 100)
                .filter(each -> requestRateLimiter.acquireOrReject(NOISY, share).isEmpty())
                .count();
    }
}
