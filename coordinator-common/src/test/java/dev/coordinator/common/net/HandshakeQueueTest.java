package dev.coordinator.common.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Order in which waiting connections get their handshake. */
final class HandshakeQueueTest {

    private final Set<String> gone = new HashSet<>();
    private final HandshakeQueue<String> queue = new HandshakeQueue<>(gone::contains);

    @Test
    void newestComesFirstAndClosedOnesAreSkipped() {
        Stream.of("a", "b", "c").forEach(name -> queue.add(name, name));
        gone.add("b");

        assertThat(drain()).containsExactly("c", "a");
    }

    @Test
    void addressWithManyConnectionsTakesTurns() {
        queue.add("single", "s");
        Stream.of("f1", "f2", "f3").forEach(name -> queue.add("flood", name));

        assertThat(drain()).containsExactly("f3", "s", "f2", "f1");
    }

    @Test
    void addressAtItsLimitKeepsItsPlaceAndLetsOthersPass() {
        Stream.of("a", "b", "c").forEach(name -> queue.add(name, name));

        assertThat(queue.poll("a"::equals)).contains("a");
        assertThat(queue.poll("a"::equals)).isEmpty();
        assertThat(drain()).containsExactly("c", "b");
    }

    @Test
    void clientThatTriesAgainIsNew() {
        queue.add("a", "a1");
        queue.add("b", "b1");
        gone.add("a1");
        queue.add("a", "a2");

        assertThat(drain()).containsExactly("a2", "b1");
    }

    /** Three times as many arrive as are served, and each gives up after 50 turns. */
    @Test
    void underOverloadThoseServedHaveHardlyWaited() {
        for (int turn = 0; turn < 1_000; turn++) {
            for (int i = 0; i < 3; i++) {
                queue.add(turn + "/" + i, turn + "/" + i);
                gone.add((turn - 50) + "/" + i);
            }
            assertThat(queue.poll(address -> true).orElseThrow()).startsWith(turn + "/");
        }
    }

    @Test
    void eachOpenConnectionIsServedOnce() {
        for (long seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> open = new ArrayList<>();
            for (int step = 0; step < 200; step++) {
                int action = random.nextInt(10);
                if (action < 5) {
                    open.add(seed + "/" + step);
                    queue.add("address" + random.nextInt(6), seed + "/" + step);
                } else if (action < 7 && !open.isEmpty()) {
                    gone.add(open.remove(random.nextInt(open.size())));
                } else if (action == 7) {
                    queue.removeGone();
                } else {
                    boolean isRight =
                            queue.poll(address -> true).map(open::remove).orElse(open.isEmpty());
                    assertThat(isRight).as("seed %d", seed).isTrue();
                }
            }
            assertThat(drain()).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(open);
        }
    }

    private List<String> drain() {
        return Stream.generate(() -> queue.poll(address -> true))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }
}
