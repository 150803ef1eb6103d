package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Pools.DeadlineQueue;
import org.junit.jupiter.api.Test;

/** Deadline queue: which pools are due when. */
final class DeadlineQueueTest {

    private final DeadlineQueue index = new DeadlineQueue();

    @Test
    void poolIsDueOnceAtItsEarliestTime() {
        Pool pool = pool("p");
        index.schedule(pool, time(100));
        index.schedule(pool, time(50));
        index.schedule(pool, time(70));

        assertThat(index.next()).isEqualTo(time(50));
        assertThat(index.pollDue(time(49))).isEmpty();
        assertThat(index.pollDue(time(200))).containsExactly(pool);
        assertThat(index.next()).isEqualTo(ClusterTime.NEVER);
    }

    @Test
    void poolsThatAreDueTogetherComeInOrderOfName() {
        Pool last = pool("z");
        Pool first = pool("a");
        index.schedule(last, time(1));
        index.schedule(first, time(2));

        assertThat(index.pollDue(time(2))).containsExactly(first, last);
    }

    @Test
    void removedPoolIsNotDueUnderANewPoolOfTheSameName() {
        Pool gone = pool("p");
        index.schedule(gone, time(100));
        index.schedule(gone, time(50));
        index.pollDue(time(50));
        index.remove(gone);
        Pool recreated = pool("p");

        index.schedule(recreated, time(100));

        assertThat(index.pollDue(time(100))).hasSize(1).first().isSameAs(recreated);
    }

    @Test
    void poolWithoutADeadlineIsNotQueued() {
        index.schedule(pool("p"), ClusterTime.NEVER);

        assertThat(index.next()).isEqualTo(ClusterTime.NEVER);
    }

    @Test
    void staleEntriesOfRemovedPoolsDoNotAccumulate() {
        Pool flapping = pool("p");
        for (int round = 0; round < 1_000; round++) {
            index.schedule(flapping, time(1_000_000 + round));
            index.schedule(flapping, time(round));
            assertThat(index.pollDue(time(round))).containsExactly(flapping);
            Pool gone = pool("gone");
            index.schedule(gone, time(2_000_000));
            index.remove(gone);
        }
        index.schedule(flapping, time(1_000));

        assertThat(index.size()).isLessThan(25);
        assertThat(index.pollDue(time(1_000))).containsExactly(flapping);
    }

    @Test
    void moreStaleEntriesAreKeptIfThereAreMorePools() {
        Pool pool = pool("p0");
        index.schedule(pool, time(2_000));
        for (int each = 1; each < 10; each++) {
            index.schedule(pool("p" + each), time(2_000));
        }
        for (int earlier = 1; earlier <= 26; earlier++) {
            index.schedule(pool, time(1_000 - earlier));
        }
        assertThat(index.size()).isEqualTo(36);

        index.schedule(pool, time(900));

        assertThat(index.size()).isEqualTo(10);
    }

    @Test
    void staleEntriesAreKeptUntilThereAreTooMany() {
        Pool pool = pool("p");
        for (int earlier = 1; earlier <= 18; earlier++) {
            index.schedule(pool, time(1_000 - earlier));
            assertThat(index.size()).isEqualTo(earlier);
        }

        index.schedule(pool, time(900));

        assertThat(index.size()).isOne();
        assertThat(index.next()).isEqualTo(time(900));
    }

    private static Pool pool(String name) {
        return new Pool(new PoolName(name), LeaseState.Vacant.first(ClusterTime.ZERO));
    }

    private static ClusterTime time(long millis) {
        return new ClusterTime(millis);
    }
}
