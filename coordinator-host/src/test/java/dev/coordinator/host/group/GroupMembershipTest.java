package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import dev.coordinator.client.Member;
import dev.coordinator.common.work.GroupLabels;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupMembershipTest {

    @Test
    void theLabelListsTheImagesByName() {
        assertThat(GroupMembership.imagesLabel(Stream.of(Map.entry("web", "0a1b"), Map.entry("db", "2c3d"))))
                .isEqualTo("db=2c3d web=0a1b");
        assertThat(GroupMembership.imagesLabel(Stream.empty())).isEmpty();
    }

    @Test
    void aLargeProjectReportsTheImagesThatFitIntoALabel() {
        String label = GroupMembership.imagesLabel(
                IntStream.range(10, 50).mapToObj(number -> Map.entry("service" + number, "0123456789ab")));

        Member member = Member.of("shop", "h1").label(GroupLabels.IMAGES, label);

        assertThat(Splitter.on(' ').split(member.labels().getOrDefault(GroupLabels.IMAGES, "")))
                .hasSize(11)
                .allMatch(image -> image.matches("service\\d\\d=0123456789ab"));
    }
}
