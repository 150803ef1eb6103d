package dev.coordinator.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import dev.coordinator.cli.setup.RevocationStory.StoryEvent;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.testing.SearchDepth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Search for a way in which a revoked token works again. {@link RevocationCampaign} runs more seeds. */
@Tag("search")
final class RevocationSearchIT {

    private static final int QUICK_SEEDS = Math.max(5, SearchDepth.times(1));

    @TempDir
    private Path folder;

    @Test
    void aRevokedTokenStaysRevokedInTheFirstSeeds() throws IOException {
        assertThat(search(folder, 1, QUICK_SEEDS))
                .contains(StoryEvent.TOKEN_REVOKED, StoryEvent.PUSH_REFUSED, StoryEvent.REVOKED_TOKEN_ON_NEW_NODE);
    }

    /** Returns how often the stories of these seeds have reached each event. */
    static Multiset<StoryEvent> search(Path folder, long first, int seeds) throws IOException {
        Multiset<StoryEvent> events = EnumMultiset.create(StoryEvent.class);
        for (long seed = first; seed < first + seeds; seed++) {
            Path place = Files.createDirectory(folder.resolve("seed"));
            RevocationStory story = new RevocationStory(place, seed);
            try {
                events.addAll(story.run());
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(story.log() + "\nSeed " + seed + ": " + failure.getMessage(), failure);
            }
            DurableFiles.deleteRecursively(place);
        }
        return events;
    }
}
