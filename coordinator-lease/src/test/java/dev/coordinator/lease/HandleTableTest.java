package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.IdAllocator.HandleTable;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Handle table, compared with a map. */
final class HandleTableTest {

    private static final Pool POOL = new Pool(new PoolName("p"), LeaseState.Vacant.first(ClusterTime.ZERO));

    private final HandleTable index = new HandleTable();

    @Test
    void instancesAreFoundUntilTheyAreRemoved() {
        SplittableRandom random = new SplittableRandom(7);
        List<Instance> present = new ArrayList<>();
        List<Instance> gone = new ArrayList<>();
        long last = 0;
        for (int round = 0; round < 20_000; round++) {
            boolean grows = round / 4_000 % 2 == 0;
            if (present.isEmpty() || random.nextInt(10) < (grows ? 7 : 2)) {
                last += 1 + random.nextInt(3);
                Instance instance = instance(last);
                index.put(instance);
                present.add(instance);
            } else {
                Instance instance = present.remove(random.nextInt(present.size()));
                index.remove(instance);
                gone.add(instance);
            }
            if (round % 500 == 0) {
                assertThat(present)
                        .allMatch(instance -> index.find(instance.handle()).orElseThrow() == instance);
                assertThat(gone)
                        .noneMatch(instance -> index.find(instance.handle()).isPresent());
            }
        }
        assertThat(gone).hasSizeGreaterThan(5_000);
    }

    @Test
    void instanceWithoutHandleIsNeitherFoundNorRemoved() {
        index.put(instance(1));
        index.remove(instance(0));

        assertThat(index.find(RenewalHandle.NONE)).isEmpty();
        assertThat(index.find(new RenewalHandle(1))).isPresent();
    }

    @Test
    void laterInstanceWithTheSameHandleReplacesTheEarlierOne() {
        index.put(instance(1));
        Instance later = instance(1);
        index.put(later);

        assertThat(index.find(new RenewalHandle(1)))
                .hasValueSatisfying(instance -> assertThat(instance).isSameAs(later));
    }

    private static Instance instance(long handle) {
        Instance instance = new Instance(POOL, new InstanceId("a"));
        instance.setHandle(new RenewalHandle(handle));
        return instance;
    }
}
