package dev.coordinator.lease;

import dev.coordinator.lease.WorkFacts.BrokenPart;
import dev.coordinator.lease.WorkFacts.TermFailure;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** What the instances of a {@link RandomWalk} report about their work. Some reports are about other epochs. */
final class RandomWork {

    private final SplittableRandom random;

    RandomWork(long seed) {
        random = new SplittableRandom(~seed);
    }

    WorkFacts facts(long epoch) {
        if (random.nextInt(100) < 70) {
            return WorkFacts.NONE;
        }
        return new WorkFacts(
                random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(about(epoch)),
                failure(epoch),
                random.nextBoolean() ? List.of() : List.of(new BrokenPart(random.nextBoolean(), "part", "exit 1")));
    }

    Optional<TermFailure> failure(long epoch) {
        return random.nextInt(100) < 25 ? Optional.of(new TermFailure(about(epoch), "exit 1")) : Optional.empty();
    }

    private long about(long epoch) {
        return random.nextInt(100) < 70 ? epoch : random.nextLong(3);
    }
}
