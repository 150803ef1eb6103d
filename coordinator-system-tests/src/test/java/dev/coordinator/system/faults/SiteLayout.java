package dev.coordinator.system.faults;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A cluster in several sites, with something that has been wrong for a while. Layouts with the same nodes share them. */
enum SiteLayout {
    HEALTHY(SiteNodes.WITH_WITNESS, stage -> {}),
    ALL_INSTANCES_OF_A_POOL_IN_ONE_SITE(SiteNodes.WITH_WITNESS, stage -> stage.addPool("fra", "fra")),
    CORDONED_STANDBY_AND_PAUSED_POOL(SiteNodes.WITH_WITNESS, stage -> {
        RecordingClient standby = stage.addPool("ams", "fra").get(1);
        stage.operate("cordon", standby.steadyPool(), standby.instance);
        stage.operate("pause", stage.addPool("fra", "ams").get(0).steadyPool());
    }),
    WITNESS_IS_DOWN(SiteNodes.WITH_WITNESS, stage -> stage.stop(2)),

    BROKEN_LINK_TO_THE_THIRD_SITE(SiteNodes.THREE_SITES, stage -> stage.cut(Set.of(1), Set.of(2))),
    BROKEN_LINK_BETWEEN_THE_DATA_CENTRES(SiteNodes.THREE_SITES, stage -> stage.cut(Set.of(0), Set.of(1))),
    SLOW_LINK(SiteNodes.THREE_SITES, stage -> stage.delay(1, 2, Duration.ofMillis(300))),
    DRAINED_NODE(SiteNodes.THREE_SITES, stage -> stage.drain(1)),

    LINK_TOO_SLOW_FOR_THE_SET_TIMEOUT(SiteNodes.WITH_SET_TIMEOUT, stage -> stage.delay(1, 2, Duration.ofMillis(400))),
    TWO_NODES_IN_ONE_SITE(SiteNodes.TWO_SITES, stage -> {}),

    FIVE_NODES(SiteNodes.TWO_TWO_ONE, stage -> {}),
    ONE_OF_FIVE_IS_DOWN(SiteNodes.TWO_TWO_ONE, stage -> stage.stop(1)),
    WITNESS_OF_FIVE_REACHES_ONE_SITE(SiteNodes.TWO_TWO_ONE, stage -> stage.cut(Set.of(2, 3), Set.of(4))),
    THREE_OF_FIVE_IN_ONE_SITE(SiteNodes.THREE_ONE_ONE, stage -> {});

    /** The site of each node. A star marks a witness. */
    enum SiteNodes {
        WITH_WITNESS("fra ams hel*"),
        THREE_SITES("fra ams hel"),
        WITH_SET_TIMEOUT("fra ams hel"),
        TWO_SITES("fra fra ams"),
        TWO_TWO_ONE("fra fra ams ams hel*"),
        THREE_ONE_ONE("fra fra fra ams hel");

        private final String places;

        SiteNodes(String places) {
            this.places = places;
        }

        List<String> sites() {
            return List.of(places.replace("*", "").split(" ", -1));
        }

        boolean isWitness(int node) {
            return places.split(" ", -1)[node].endsWith("*");
        }
    }

    /** Brings a healthy stage into the layout. */
    interface Arrangement {
        void apply(SiteStage stage) throws Exception;
    }

    final SiteNodes nodes;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    final Arrangement arrangement;

    SiteLayout(SiteNodes nodes, Arrangement arrangement) {
        this.nodes = nodes;
        this.arrangement = arrangement;
    }
}
