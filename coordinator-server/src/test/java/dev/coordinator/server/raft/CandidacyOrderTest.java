package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.link.ElectionTimeout;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CandidacyOrderTest {

    /** Each letter is a node. The delays are those of the nodes other than the lost leader, in milliseconds. */
    @ParameterizedTest
    @CsvSource({
        "abc,   a, '',  1,   0 0",
        "abc,   a, b,   1,   1200 0",
        "abc,   a, bc,  1,   0 0",
        "abc,   a, '',  300, 0 1700",
        "abc,   b, a,   300, 1700 0",
        "abcde, a, b,   300, 3400 0 1700 3400",
    })
    void witnessGoesLastAndDistantNodesTakeTurns(
            String nodes, String leader, String witnesses, long roundTripMillis, String delays) {
        ElectionTimeout timeout = ElectionTimeout.followingLinks(ElectionTimeout.DEFAULT);
        timeout.follow(Duration.ofMillis(roundTripMillis), 0);

        assertThat(ids(nodes.replace(leader, "")).stream()
                        .map(self -> CandidacyOrder.delay(
                                self,
                                ids(nodes.replace(self.value(), "")),
                                Optional.of(new NodeId(leader)),
                                Set.copyOf(ids(witnesses)),
                                timeout))
                        .map(delay -> Long.toString(delay.toMillis()))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(delays);
    }

    private static List<NodeId> ids(String letters) {
        return letters.chars()
                .mapToObj(letter -> new NodeId(Character.toString(letter)))
                .toList();
    }
}
