package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Election timeouts of a follower after the connection of its leader was closed. */
final class FastFailureDetectorTest {

    private static final PeerId A = new PeerId("127.0.0.1", 1001);
    private static final PeerId B = new PeerId("127.0.0.1", 1002);
    private static final PeerId C = new PeerId("127.0.0.1", 1003);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration QUARTER = TIMEOUT.dividedBy(4);

    private ElectionTimeout timeout = ElectionTimeout.followingLinks(TIMEOUT);
    private final ManualTime time = new ManualTime();
    private final CurrentLeader currentLeader = new CurrentLeader(time);
    private final List<Watch> watches = new ArrayList<>();

    private record Watch(Duration checkInterval, Duration maxSilence) {}

    @Test
    void closedLeaderConnectionReducesTheTimeoutToAQuarter() {
        FastFailureDetector loss = lossAt(A);
        currentLeader.set(C, 1);

        loss.connectionClosed(C.toString());

        assertThat(watches).containsExactly(new Watch(QUARTER, QUARTER));
    }

    @Test
    void survivorsCheckOneAfterTheOther() {
        FastFailureDetector second = lossAt(B);
        currentLeader.set(C, 1);
        second.connectionClosed(C.toString());

        FastFailureDetector firstNow = lossAt(B);
        currentLeader.set(A, 1);
        firstNow.connectionClosed(A.toString());

        assertThat(watches).containsExactly(new Watch(QUARTER.multipliedBy(2), QUARTER), new Watch(QUARTER, QUARTER));
    }

    @Test
    void nextLeaderHasTheFullTimeoutAgain() {
        FastFailureDetector loss = lossAt(A);
        currentLeader.set(C, 1);
        loss.connectionClosed(C.toString());
        watches.clear();

        currentLeader.clear();
        assertThat(watches).isEmpty();
        currentLeader.set(B, 1);

        assertThat(watches).containsExactly(new Watch(TIMEOUT, TIMEOUT));
    }

    @Test
    void leaderThatStaysHasTheFullTimeoutAgainAfterOneTimeout() {
        FastFailureDetector loss = lossAt(A);
        currentLeader.set(C, 1);
        loss.connectionClosed(C.toString());
        watches.clear();

        assertThat(time.advanceToNextTimer()).isEqualTo(TIMEOUT);

        assertThat(watches).containsExactly(new Watch(TIMEOUT, TIMEOUT));
    }

    @Test
    void newLeaderWithoutALostConnectionKeepsTheTimeouts() {
        var _ = lossAt(A);

        currentLeader.set(C, 1);
        currentLeader.set(B, 1);

        assertThat(watches).isEmpty();
    }

    @Test
    void closedConnectionOfAnotherNodeChangesNothing() {
        FastFailureDetector loss = lossAt(A);

        loss.connectionClosed(C.toString());
        currentLeader.set(C, 1);
        loss.connectionClosed(B.toString());
        loss.connectionClosed("gibberish");

        assertThat(watches).isEmpty();
    }

    @Test
    void leaderDoesNotSuspectItself() {
        FastFailureDetector loss = lossAt(A);
        currentLeader.set(A, 1);

        loss.connectionClosed(A.toString());

        assertThat(watches).isEmpty();
    }

    @Test
    void slowLinkExtendsTheSilenceButNotTheIntervalOfChecks() {
        timeout = ElectionTimeout.followingLinks(ElectionTimeout.DEFAULT);
        FastFailureDetector loss = lossAt(B);
        timeout.follow(Duration.ofMillis(300), 0);

        loss.timeoutChanged();

        assertThat(watches).containsExactly(new Watch(ElectionTimeout.DEFAULT, Duration.ofMillis(2_800)));
    }

    private FastFailureDetector lossAt(PeerId self) {
        return new FastFailureDetector(
                self,
                () -> List.of(A, B, C),
                currentLeader,
                timeout,
                (checkInterval, maxSilence) -> watches.add(new Watch(checkInterval, maxSilence)),
                Runnable::run,
                time);
    }
}
