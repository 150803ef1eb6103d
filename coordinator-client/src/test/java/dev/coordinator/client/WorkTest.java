package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.testing.FullTier;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Work that ends, fails or hangs, in a client without a cluster. */
final class WorkTest {

    private final ManualClient client = new ManualClient();
    private final Coordinator coordinator = client.standalone();
    private final Membership billing =
            coordinator.join(Member.of("billing", "billing-1").address("10.0.0.7:80"));
    private final BlockingQueue<Long> runs = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        coordinator.close();
    }

    @Test
    void taskThatFailsHandsOverAndRunsAgainAfterARest() throws InterruptedException {
        BlockingQueue<Long> begins = new LinkedBlockingQueue<>();
        billing.whilePrimaryThenHandOver(epoch -> {
            begins.add(client.time().nanoTime());
            runs.add(epoch.number());
            throw new IllegalStateException("no\ndatabase ".repeat(100));
        });

        assertThat(FakeNode.taken(runs)).isEqualTo(1);
        await().until(() -> billing.fencingToken().orElse(0) != 1);
        client.advanceUntil(() -> !runs.isEmpty());
        assertThat(FakeNode.taken(runs)).isEqualTo(2);
        long first = FakeNode.taken(begins);
        assertThat(Duration.ofNanos(FakeNode.taken(begins) - first)).isGreaterThan(Duration.ofMillis(900));
    }

    @Test
    void taskOfWhilePrimaryEndsTheTermOnlyIfItThrows() throws InterruptedException {
        billing.whilePrimary(epoch -> runs.add(epoch.number()));
        assertThat(FakeNode.taken(runs)).isEqualTo(1);
        client.advance(Duration.ofSeconds(5));
        assertThat(billing.stopReason(new Epoch(1))).isEmpty();

        billing.whilePrimary(epoch -> {
            throw new IllegalStateException("no database");
        });
        await().until(() -> billing.stopReason(new Epoch(1)).isPresent());
    }

    @Test
    void workThatHangsKeepsItsLeaseUntilItHasStopped() throws InterruptedException {
        Semaphore hang = new Semaphore(0);
        billing.whilePrimary(epoch -> {
            runs.add(epoch.number());
            if (epoch.number() == 1) {
                hang.acquireUninterruptibly();
            }
        });
        assertThat(FakeNode.taken(runs)).isEqualTo(1);

        billing.progressDeadline(Duration.ofMillis(100));
        await().until(() -> billing.status().role() == MemberRole.DRAINING);
        billing.progress();
        assertThat(billing.fencingToken()).hasValue(1);

        billing.progressDeadline(Duration.ofHours(1));
        hang.release();
        client.advanceUntil(() -> !runs.isEmpty());
        assertThat(FakeNode.taken(runs)).isEqualTo(2);
    }

    @Test
    void vetoesAndApplicationDoNotOverrideEachOther() {
        client.advanceUntil(billing::isPrimary);
        ElectionVeto veto = ElectionVeto.of(billing);
        veto.setVeto(Optional.of("no program"));
        ElectionVeto.of(billing).setVeto(Optional.empty());
        billing.electable();
        client.advanceUntil(() -> billing.status().role() == MemberRole.UNELECTABLE);

        veto.setVeto(Optional.empty());
        client.advanceUntil(billing::isPrimary);

        billing.unelectable("the disk is full");
        veto.setVeto(Optional.empty());
        client.advanceUntil(() -> billing.status().role() == MemberRole.UNELECTABLE);
    }

    @Test
    void listenerLearnsEachChangeOfThePrimary() throws InterruptedException {
        BlockingQueue<Optional<String>> addresses = new LinkedBlockingQueue<>();
        billing.whilePrimaryThenHandOver(epoch -> new CountDownLatch(1).await());
        billing.onPrimaryChange(primary -> addresses.add(primary.map(KnownPrimary::address)));
        assertThat(FakeNode.taken(addresses)).contains("10.0.0.7:80");

        billing.unelectable("the disk is full");
        assertThat(FakeNode.taken(addresses)).isEmpty();

        billing.update(billing.member().address("10.0.0.8:80"));
        billing.electable();
        client.advanceUntil(() -> !addresses.isEmpty());
        assertThat(FakeNode.taken(addresses)).contains("10.0.0.8:80");
    }

    @Test
    @FullTier("the public factory uses the machine's time")
    void standaloneInstanceBecomesPrimary() {
        try (Coordinator standalone = Coordinator.standalone()) {
            await().until(standalone.join(Member.of("billing", "billing-1"))::isPrimary);
        }
    }

    @Test
    void closeOnAnInterruptedThreadWaitsForTheTask() throws InterruptedException {
        BlockingQueue<Optional<StandbyReason>> reasons = new LinkedBlockingQueue<>();
        billing.whilePrimary(epoch -> {
            reasons.add(billing.stopReason(epoch));
            try {
                new CountDownLatch(1).await();
            } finally {
                reasons.add(billing.stopReason(epoch));
            }
        });
        assertThat(FakeNode.taken(reasons)).isEmpty();

        Thread.currentThread().interrupt();
        billing.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(billing.status().role()).isEqualTo(MemberRole.CLOSED);
        assertThat(reasons).containsExactly(Optional.of(StandbyReason.CLOSED));
    }

    @Test
    void anyTextMakesAnInstanceUnelectable() {
        await().until(billing::isPrimary);
        billing.unelectable(null);
        await().until(() -> !billing.isPrimary());

        assertThat(ReportedState.acceptableReason(" a\n\tb\0")).isEqualTo("a b?");
        assertThat(ReportedState.acceptableReason("x".repeat(255) + Character.toString(0x1F600)))
                .isEqualTo("x".repeat(255));
    }

    @Test
    void progressDeadlineMustBePositive() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> billing.progressDeadline(Duration.ZERO))
                .withMessageContaining("from 1 ms");
    }
}
