package dev.coordinator.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.gateway.http.LongPolls.LongPoll;
import dev.coordinator.gateway.http.LongPolls.PoolChange;
import dev.coordinator.v1.ChangeKind;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A long poll misses no change after its check-in. */
final class LongPollsTest {

    @ParameterizedTest
    @CsvSource({"6, false", "7, true", "8, true"})
    void grantInTheEntryOfTheCheckInOrALaterOneEndsTheWait(long grantIndex, boolean expected) {
        LongPolls polls = new LongPolls();
        LongPoll poll = new LongPoll("billing", "a");
        AtomicBoolean isWoken = new AtomicBoolean();
        polls.add(poll);

        polls.poolChanged(new PoolChange(grantIndex, "billing", ChangeKind.CHANGE_KIND_GRANTED, 2, "", "b"));
        poll.wakeOnChangeFrom(7, () -> isWoken.set(true));

        assertThat(isWoken.get()).isEqualTo(expected);
    }
}
