package dev.coordinator.server.membership;

import static dev.coordinator.server.membership.FakeVoterConfiguration.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.link.LinkMatrix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What nodes find out about their links by asking each other. */
class LinkMatrixTest {

    private final LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*");

    @Test
    void everyNodeKnowsTheLinkBetweenTheOthers() {
        nodes.delay(2, 3, 80).run(6);

        assertThat(nodes.seenBy(1).roundTrip(id(2), id(3))).contains(Duration.ofMillis(80));
        assertThat(nodes.owner(1).witnesses).containsExactly(id(3));
    }

    @Test
    void timeoutFollowsALinkThatHasBecomeSlowWithinOneRound() {
        nodes.run(10).delay(2, 3, 300).run(3);

        assertThat(nodes.owner(2).timeout.current()).hasMillis(2_800);
        assertThat(nodes.owner(3).timeout.current()).hasMillis(2_800);
        assertThat(nodes.owner(1).timeout.current()).hasMillis(600);
    }

    @Test
    void timeoutStaysWhileASlowLinkIsDown() {
        nodes.delay(2, 3, 300).run(5).cut(2, 3).run(60);

        assertThat(nodes.owner(2).timeout.current()).hasMillis(2_800);
    }

    @Test
    void slowResponsesOfANodeThatIsHeldUpDoNotExtendTheTimeout() {
        nodes.run(10);
        nodes.changesOfInfo.put(3, info -> NodeInfos.with(info, new NodeInfo.NodeProgress(Duration.ZERO, false)));
        nodes.owner(3).isPrompt = false;

        nodes.delay(2, 3, 700).run(20);

        assertThat(nodes.owner(2).timeout.current()).hasMillis(600);
        assertThat(nodes.owner(3).timeout.current()).hasMillis(600);
    }

    @Test
    void brokenLinkIsFoundWithinTwelveSecondsAndStaysFound() {
        nodes.run(10).cut(2, 3).run(12);

        for (int second = 0; second < 20; second++) {
            assertThat(broken(1)).containsExactly("n2>n3", "n3>n2");
            assertThat(broken(2)).containsExactly("n2>n3");
            nodes.run(1);
        }
    }

    @Test
    void firewallBreaksOneDirection() {
        nodes.run(10).block(2, 3).run(12);

        assertThat(broken(1)).containsExactly("n2>n3");
        assertThat(broken(3)).containsExactly("n2>n3");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 11})
    void nodeThatStopsAndReturnsNeverLooksLikeABrokenLink(int seconds) {
        nodes.delay(1, 3, 300).run(seconds);
        nodes.alsoTick = () -> assertThat(List.of(broken(1), broken(2))).allMatch(List::isEmpty);

        nodes.stop(3).run(30);
        assertThat(nodes.seenBy(1).runs(id(3))).isFalse();
        assertThat(nodes.seenBy(1).siteOf(id(3))).contains(new SiteName("hel"));

        nodes.heal().run(15);
        assertThat(nodes.seenBy(1).runs(id(3))).isTrue();
    }

    @Test
    void oneLostRequestLeavesTheLinkUp() {
        nodes.run(10);
        nodes.alsoTick = () -> assertThat(nodes.seenBy(2).works(id(2), id(3))).isTrue();

        nodes.cut(2, 3).run(2).heal().run(10);
    }

    @Test
    void siteOfANodeThatNeverRespondedComesFromAThirdOne() {
        nodes.cut(2, 3).run(6);

        assertThat(nodes.seenBy(2).siteOf(id(3))).contains(new SiteName("hel"));
    }

    private List<String> broken(int seenBy) {
        LinkMatrix links = nodes.seenBy(seenBy);
        List<String> found = new ArrayList<>();
        links.nodes()
                .forEach(from -> links.nodes().stream()
                        .filter(to -> links.isBroken(from, to))
                        .forEach(to -> found.add(from + ">" + to)));
        return found;
    }
}
