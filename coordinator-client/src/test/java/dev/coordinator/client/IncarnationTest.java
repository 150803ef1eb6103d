package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class IncarnationTest {

    @Test
    void newIncarnationSupersedesNoOtherByDefault() {
        Incarnation incarnation = Incarnation.random();

        assertThat(incarnation.number())
                .isNotZero()
                .isNotEqualTo(Incarnation.random().number());
        assertThat(incarnation.supersedes()).isEmpty();
        assertThat(incarnation.superseding(List.of(5L, 6L)))
                .isEqualTo(new Incarnation(incarnation.number(), List.of(5L, 6L)));
    }

    @Test
    void invalidIncarnationIsRejectedByTheClient() {
        List<Long> tooMany = LongStream.rangeClosed(2, 18).boxed().toList();

        assertThatThrownBy(() -> new Incarnation(0, List.of())).hasMessage("an incarnation must not be 0");
        assertThatThrownBy(() -> new Incarnation(1, tooMany)).hasMessage("supersedes must be at most 16, was 17");
        for (long wrong : new long[] {0, 1, 7}) {
            assertThatThrownBy(() -> new Incarnation(1, List.of(7L, wrong)))
                    .hasMessage("supersedes must be earlier incarnations, each named once, was " + wrong);
        }
        assertThat(new Incarnation(1, tooMany.subList(0, 16)).supersedes()).hasSize(16);
    }
}
