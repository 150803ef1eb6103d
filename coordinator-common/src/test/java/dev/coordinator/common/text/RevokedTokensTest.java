package dev.coordinator.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class RevokedTokensTest {

    @Test
    void nodesArriveAtTheSameSetInAnyOrderAlsoBeyondItsLimit() {
        SplittableRandom random = new SplittableRandom(1);
        List<String> first = draw(random);
        List<String> second = draw(random);
        List<String> third = draw(random);

        RevokedTokens all = new RevokedTokens(first).with(second).with(third);

        assertThat(all.ids().size()).isEqualTo(RevokedTokens.MAX_TOKENS);
        assertThat(new RevokedTokens(third)
                        .with(new RevokedTokens(second).with(first).ids()))
                .isEqualTo(all);
        assertThat(all.with(second)).isEqualTo(all);
    }

    private static List<String> draw(SplittableRandom random) {
        return random.longs(RevokedTokens.MAX_TOKENS * 2L / 3, 1L << 44, 1L << 48)
                .mapToObj(Long::toHexString)
                .toList();
    }
}
