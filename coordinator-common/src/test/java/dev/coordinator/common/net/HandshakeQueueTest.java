package dev.coordinator.common.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Order in which waiting connections get their handshake. */
@Tag("search")
final class HandshakeQueueTest {

    private final Set<String> gone = new HashSet<>();
    private final ManualTime time = new ManualTime();
    private final HandshakeQueue<String> queue = new HandshakeQueue<>(gone::contains, time);

    @Test
    void oldestComesFirstAndClosedOnesAreSkipped() {
        Stream.of("a", "b", "c").forEach(name -> queue.add(name, name));
        gone.add("b");

        assertThat(drain()).containsExactly("a", "c");
    }

    @Test
    void newestComesFirstOnceAClientHasGivenUpUntilTheQueueIsEmpty() {
        Stream.of("a", "b", "c").forEach(name -> queue.add(name, name));
        gone.add("a");
        assertThat(queue.poll(address -> true)).contains("b");

        Stream.of("d", "e").forEach(name -> queue.add(name, name));
        assertThat(drain()).containsExactly("e", "d", "c");

        Stream.of("f", "g").forEach(name -> queue.add(name, name));
        assertThat(drain()).containsExactly("f", "g");
    }

    @ParameterizedTest
    @CsvSource({"999, b c d", "1000, d c b"})
    void newestComesFirstOnceAConnectionHasWaitedForASecond(long waitMillis, String order) {
        Stream.of("a", "b").forEach(name -> queue.add(name, name));
        time.advance(Duration.ofMillis(waitMillis));
        assertThat(queue.poll(address -> true)).contains("a");

        Stream.of("c", "d").forEach(name -> queue.add(name, name));

        assertThat(drain()).containsExactly(order.split(" "));
    }

    /**
     * In each turn of 10 ms, three arrive and two are served. A client gives up after 5 s, and needs 3 s of that after its
     * wait. So the queue doesn't see the first clients that give up.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void underOverloadNoHandshakeBeginsTooLateForItsClient(boolean shareAnAddress) {
        for (int turn = 0; turn < 3_000; turn++) {
            for (int i = 0; i < 3; i++) {
                queue.add(shareAnAddress ? "proxy" : turn + "/" + i, turn + "/" + i);
                gone.add((turn - 500) + "/" + i);
            }
            for (int i = 0; i < 2; i++) {
                String served = queue.poll(address -> true).orElseThrow();
                int arrival = Integer.parseInt(served.substring(0, served.indexOf('/')));
                assertThat(turn - arrival)
                        .as("turns that %s has waited", served)
                        .isLessThan(200);
            }
            time.advance(Duration.ofMillis(10));
        }
    }

    @Test
    void addressWithManyConnectionsTakesTurns() {
        Stream.of("f1", "f2", "f3").forEach(name -> queue.add("flood", name));
        queue.add("single", "s");

        assertThat(drain()).containsExactly("f1", "s", "f2", "f3");
    }

    @Test
    void addressAtItsLimitKeepsItsPlaceAndLetsOthersPass() {
        Stream.of("a", "b", "c").forEach(name -> queue.add(name, name));

        assertThat(queue.poll("c"::equals)).contains("c");
        assertThat(queue.poll("c"::equals)).isEmpty();
        assertThat(drain()).containsExactly("a", "b");
    }

    @Test
    void clientThatTriesAgainIsNew() {
        queue.add("b", "b1");
        queue.add("a", "a1");
        gone.add("a1");
        queue.add("a", "a2");

        assertThat(drain()).containsExactly("a2", "b1");
    }

    /**
     * One arrives in each turn of 10 ms, and gives up after 50. A cold node serves none for 40 turns, and then two in each.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShortBacklogLosesNoClient(boolean shareAnAddress) {
        List<String> served = new ArrayList<>();
        for (int turn = 0; turn < 200; turn++) {
            queue.add(shareAnAddress ? "proxy" : "host" + turn, "client" + turn);
            gone.add("client" + (turn - 50));
            for (int i = 0; turn >= 40 && i < 2; i++) {
                queue.poll(address -> true).ifPresent(served::add);
            }
            time.advance(Duration.ofMillis(10));
        }

        assertThat(served).hasSize(200);
    }

    /** Three times as many arrive as are served, and each gives up after 50 turns. The first does so in turn 74. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void underOverloadThoseServedHaveHardlyWaited(boolean shareAnAddress) {
        for (int turn = 0; turn < 1_000; turn++) {
            for (int i = 0; i < 3; i++) {
                queue.add(shareAnAddress ? "proxy" : turn + "/" + i, turn + "/" + i);
                gone.add((turn - 50) + "/" + i);
            }
            String served = queue.poll(address -> true).orElseThrow();
            if (turn > 74) {
                assertThat(served).startsWith(turn + "/");
            }
        }
    }

    @Test
    void eachOpenConnectionIsServedOnce() {
        for (long seed = 0; seed < SearchDepth.times(200); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> open = new ArrayList<>();
            for (int step = 0; step < 200; step++) {
                int action = random.nextInt(10);
                time.advance(Duration.ofMillis(random.nextInt(100)));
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
                assertThat(queue.size()).as("seed %d", seed).isGreaterThanOrEqualTo(open.size());
            }
            assertThat(drain()).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(open);
            assertThat(queue.size()).as("seed %d", seed).isZero();
        }
    }

    private List<String> drain() {
        return Stream.generate(() -> queue.poll(address -> true))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }
}
