package dev.coordinator.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multiset;
import dev.coordinator.cli.setup.RevocationStory.StoryEvent;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The long run of {@link RevocationSearchIT}. One seed again: {@code -Drevocation.first=N -Drevocation.seeds=1}. */
@Tag("revocation")
final class RevocationCampaign {

    /** Each kind of event must happen at least once in so many seeds. */
    private static final int SEEDS_PER_EVENT = 50;

    @Test
    void aRevokedTokenStaysRevoked(@TempDir Path folder) throws IOException {
        int seeds = Integer.getInteger("revocation.seeds", 1_000);

        Multiset<StoryEvent> events = RevocationSearchIT.search(folder, Long.getLong("revocation.first", 1), seeds);

        System.out.println("REVOCATION " + seeds + " seeds: " + events);
        assertThat(StoryEvent.values()).allMatch(event -> events.count(event) >= seeds / SEEDS_PER_EVENT);
    }
}
