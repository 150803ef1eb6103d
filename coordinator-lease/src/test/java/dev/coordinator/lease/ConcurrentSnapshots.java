package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine.IncrementalSnapshot;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Takes snapshots pool by pool while the state changes, and checks that each equals one taken at once. */
final class ConcurrentSnapshots {

    private final SplittableRandom random;
    private Optional<Slow> slow = Optional.empty();

    ConcurrentSnapshots(long seed) {
        random = new SplittableRandom(seed);
    }

    private record Slow(StateSnapshot expected, IncrementalSnapshot snapshot, List<byte[]> taken) {}

    /** Called between two log entries. */
    void step(LeaseStateMachine machine, StateSnapshot present) {
        if (slow.isEmpty()) {
            slow = Optional.of(
                    new Slow(present, machine.beginSnapshot(ConcurrentSnapshots::encode), new ArrayList<>()));
        } else if (random.nextInt(4) == 0) {
            slow = slow.filter(each -> !isWhole(each));
        }
    }

    private static boolean isWhole(Slow slow) {
        List<byte[]> next = slow.snapshot().next(1);
        slow.taken().addAll(next);
        if (!next.isEmpty()) {
            return false;
        }
        slow.snapshot().close();
        assertThat(slow.taken()).hasSize(slow.snapshot().pools());
        assertThat(slow.snapshot().header()).isEqualTo(slow.expected().with(List.of()));
        List<byte[]> expected = slow.expected().pools().stream()
                .map(ConcurrentSnapshots::encode)
                .toList();
        for (int i = 0; i < expected.size(); i++) {
            assertThat(slow.taken().get(i)).isEqualTo(expected.get(i));
        }
        return true;
    }

    private static byte[] encode(StateSnapshot.PoolSnapshot pool) {
        return pool.toString().getBytes(StandardCharsets.UTF_8);
    }
}
