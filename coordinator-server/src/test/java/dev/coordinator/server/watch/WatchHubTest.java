package dev.coordinator.server.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.GiveWayView;
import dev.coordinator.lease.JobsView;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolCheckpoints;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.server.watch.Subscription.InitialState;
import dev.coordinator.server.watch.WatchHub.Watch;
import dev.coordinator.server.watch.WatchHub.WatchFilter;
import dev.coordinator.server.watch.WatchHub.WatchLimits;
import dev.coordinator.testing.ManualTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class WatchHubTest {

    private static final WatchFilter ALL = new WatchFilter.Prefix("");

    private final WatchHub hub = hub();
    private final ScriptedWatcher watcher = new ScriptedWatcher();

    @AfterEach
    void stop() {
        hub.close();
    }

    @Test
    void changesInTheInitialStateAreNotRepeated() {
        subscribe(hub, ALL, "");
        publish(hub, 1, "a");
        publish(hub, 2, "b");
        publish(hub, 3, "a");

        watcher.page(2, pools("a", "b"));

        watcher.awaitReceived("a", "b", "synced", "3 a");
    }

    @Test
    void changesOlderThanTheInitialStateAreSkipped() {
        subscribe(hub, ALL, "");
        watcher.page(2, pools("a"));
        watcher.awaitReceived("a", "synced");

        publish(hub, 2, "a");
        publish(hub, 3, "a");

        watcher.awaitReceived("a", "synced", "3 a");
    }

    @Test
    void eachPageIsFollowedByTheChangesSinceIt() {
        String[] first = numbered(0, InitialState.PAGE);
        subscribe(hub, ALL, "");
        assertThat(watcher.page(1, pools(first))).isEmpty();
        publish(hub, 2, first[0], "z");

        Optional<PoolName> after = watcher.page(2, pools("z"));
        publish(hub, 3, first[0], "z");

        assertThat(after).contains(new PoolName(first[InitialState.PAGE - 1]));
        watcher.awaitReceived(
                Stream.of(Stream.of(first), Stream.of("z", "synced", "2 " + first[0], "3 " + first[0], "3 z"))
                        .flatMap(each -> each)
                        .toArray(String[]::new));
        assertThat(watcher.lastCursor()).isEqualTo("here-3-2");
    }

    @Test
    void aChangeAndASmallWatchDoNotWaitForLargeInitialStates() {
        ScriptedWatcher large = new ScriptedWatcher();
        ScriptedWatcher small = new ScriptedWatcher();
        AtomicInteger sentBeforeChange = new AtomicInteger(-1);
        AtomicInteger sentBeforeSmall = new AtomicInteger(-1);
        hub.subscribe(ALL, Optional.empty(), large);
        hub.subscribe(ALL, Optional.empty(), small);
        subscribe(hub, ALL, "here-1-0");
        watcher.beforeEachMessage(() -> sentBeforeChange.set(large.received().size()));
        small.beforeEachMessage(() -> sentBeforeSmall.set(large.received().size()));

        hub.execute(() -> {
            large.page(1, pools(numbered(0, InitialState.PAGE)));
            small.page(1, pools("a"));
            publish(hub, 1, "a");
        });

        watcher.awaitReceived("1 a");
        small.awaitReceived("a", "synced");
        large.awaitReceived(numbered(0, InitialState.PAGE));
        assertThat(sentBeforeChange.get()).isBetween(0, InitialStateTurns.POOLS_PER_TURN);
        assertThat(sentBeforeSmall.get()).isBetween(0, InitialStateTurns.POOLS_PER_TURN);
    }

    @Test
    void onlyAFewFurtherPagesAreReadAtATimeAndAnEndedWatchMakesRoom() {
        int watches = InitialStateTurns.MAX_READS + 2;
        try (WatchHub roomy = new WatchHub("here", new WatchLimits(watches + 1, 3, 8), new ManualTime())) {
            List<ScriptedWatcher> large =
                    Stream.generate(ScriptedWatcher::new).limit(watches).toList();
            List<Watch> handles = large.stream()
                    .map(each -> roomy.subscribe(ALL, Optional.empty(), each).orElseThrow())
                    .toList();
            String[] page = numbered(0, InitialState.PAGE);
            large.forEach(each -> each.page(1, pools(page)));
            large.get(InitialStateTurns.MAX_READS - 1).awaitReceived(page);

            subscribe(roomy, ALL, "");
            watcher.page(1, pools("a"));
            watcher.awaitReceived("a", "synced");
            assertThat(large.get(watches - 2).received()).isEmpty();

            handles.get(0).cancel();
            large.get(watches - 2).awaitReceived(page);
            large.get(1).page(1, pools("z"));
            large.get(watches - 1).awaitReceived(page);
        }
    }

    @Test
    void cursorBetweenPagesOfDifferentLogPositionsRestartsTheWatch() {
        subscribe(hub, ALL, "");
        watcher.page(1, pools(numbered(0, InitialState.PAGE)));
        watcher.page(2, pools("z"));
        await().until(() -> watcher.received().contains("synced"));
        ScriptedWatcher resumed = new ScriptedWatcher();

        hub.subscribe(ALL, WatchCursor.parse(watcher.lastCursor()), resumed);

        resumed.awaitReceived("resync");
    }

    @Test
    void cursorOfSyncedResumesIfAllPagesHaveOneLogPosition() {
        subscribe(hub, ALL, "");
        watcher.page(7, pools("a"));
        watcher.awaitReceived("a", "synced");
        publish(hub, 8, "a");
        watcher.awaitReceived("a", "synced", "8 a");
        ScriptedWatcher resumed = new ScriptedWatcher();

        hub.subscribe(ALL, WatchCursor.parse("here-8-0"), resumed);

        resumed.awaitReceived("8 a");
    }

    @Test
    void watchResumesInTheMiddleOfAnEntryAtAnotherNode() {
        WatchHub other = hub();
        for (WatchHub each : List.of(hub, other)) {
            publish(each, 4, "a", "b", "c");
            publish(each, 6, "a");
        }
        ScriptedWatcher first = new ScriptedWatcher();
        first.takeOnly(2);
        hub.subscribe(ALL, WatchCursor.parse("here-4-0"), first);
        first.awaitReceived("4 a", "4 b");

        other.subscribe(ALL, WatchCursor.parse(first.lastCursor()), watcher);

        watcher.awaitReceived("4 c", "6 a");
        other.close();
    }

    @Test
    void cursorOlderThanTheBufferResyncs() {
        for (int i = 1; i <= 10; i++) {
            publish(hub, i, "a");
        }

        subscribe(hub, ALL, "here-1-1");

        watcher.awaitReceived("resync");
        watcher.page(10, pools("a"));
        watcher.awaitReceived("resync", "a", "synced");
    }

    @Test
    void cursorOfAnotherClusterResyncs() {
        publish(hub, 1, "a");

        subscribe(hub, ALL, "elsewhere-1-1");

        watcher.awaitReceived("resync");
    }

    @Test
    void cursorAheadOfThisNodeWaitsUntilItHasCaughtUp() {
        publish(hub, 1, "a");
        subscribe(hub, ALL, "here-3-1");
        publish(hub, 2, "a");
        publish(hub, 3, "a", "b");
        publish(hub, 4, "a");

        watcher.awaitReceived("3 b", "4 a");
    }

    @Test
    void replacedStateResyncsWatchersThatWereBehindIt() {
        ScriptedWatcher ahead = new ScriptedWatcher();
        subscribe(hub, ALL, "");
        watcher.page(1, pools("a"));
        watcher.awaitReceived("a", "synced");
        hub.subscribe(ALL, WatchCursor.parse("here-50-1"), ahead);

        hub.stateReplaced(40);
        publish(hub, 51, "b");

        watcher.page(51, pools("a", "b"));
        watcher.awaitReceived("a", "synced", "resync", "a", "b", "synced");
        ahead.awaitReceived("51 b");
    }

    @Test
    void watcherThatReadsNothingIsDroppedWithoutDelayingOthers() {
        ScriptedWatcher quick = new ScriptedWatcher();
        publish(hub, 1, "a");
        watcher.takeOnly(2);
        subscribe(hub, ALL, "here-2-0");
        hub.subscribe(ALL, WatchCursor.parse("here-2-0"), quick);

        for (int i = 2; i <= 8; i++) {
            publish(hub, i, "a");
            int messages = i - 1;
            await().until(() -> quick.received().size() == messages);
        }

        quick.awaitReceived("2 a", "3 a", "4 a", "5 a", "6 a", "7 a", "8 a");
        watcher.awaitReceived("2 a", "3 a", "too slow");
        assertThat(watcher.lastCursor()).isEqualTo("here-3-1");
    }

    @Test
    void watcherReceivesQueuedMessagesWhenItIsReadyAgain() {
        publish(hub, 1, "a");
        watcher.takeOnly(1);
        Watch watch = hub.subscribe(ALL, WatchCursor.parse("here-2-0"), watcher).orElseThrow();
        publish(hub, 2, "a");
        publish(hub, 3, "a");
        watcher.awaitReceived("2 a");

        watcher.takeOnly(5);
        watch.ready();

        watcher.awaitReceived("2 a", "3 a");
    }

    @Test
    void eachWatcherReceivesOnlyThePoolsOfItsFilter() {
        ScriptedWatcher byPrefix = new ScriptedWatcher();
        ScriptedWatcher other = new ScriptedWatcher();
        publish(hub, 1, "x");
        subscribe(hub, new WatchFilter.OnePool(new PoolName("ab")), "here-2-0");
        hub.subscribe(new WatchFilter.Prefix("a"), WatchCursor.parse("here-2-0"), byPrefix);
        hub.subscribe(new WatchFilter.Prefix("b"), WatchCursor.parse("here-2-0"), other);

        publish(hub, 2, "ab", "abc", "b");

        watcher.awaitReceived("2 ab");
        byPrefix.awaitReceived("2 ab", "2 abc");
        other.awaitReceived("2 b");
    }

    @Test
    void endedWatchFreesAPlaceAndClosingEndsTheOthers() {
        List<Watch> watches = IntStream.range(0, 3)
                .mapToObj(i -> hub.subscribe(ALL, Optional.empty(), new ScriptedWatcher()))
                .flatMap(Optional::stream)
                .toList();
        assertThat(watches).hasSize(3);
        assertThat(hub.subscribe(ALL, Optional.empty(), watcher)).isEmpty();

        watches.get(0).cancel();
        await().until(() -> hub.subscribe(ALL, Optional.empty(), watcher).isPresent());
        hub.close();

        watcher.awaitReceived("closing");
    }

    @Test
    void closedHubRejectsWatches() {
        hub.close();

        assertThat(hub.subscribe(ALL, Optional.empty(), watcher)).isEmpty();
        assertThat(watcher.received()).containsExactly("closing");
    }

    @Test
    void invalidCursorIsRejected() {
        assertThat(WatchCursor.parse("")).isEmpty();
        assertThat(WatchCursor.parse("a-1")).isEmpty();
        assertThat(WatchCursor.parse("-1-1")).isEmpty();
        assertThat(WatchCursor.parse("a-99999999999999999999-1")).isEmpty();
        assertThat(WatchCursor.parse("x".repeat(300) + "-1-1")).isEmpty();
        assertThat(WatchCursor.parse("a-b-12-3").map(WatchCursor::text)).contains("a-b-12-3");
    }

    private static WatchHub hub() {
        return new WatchHub("here", new WatchLimits(3, 3, 8), new ManualTime());
    }

    private void subscribe(WatchHub at, WatchFilter filter, String cursor) {
        assertThat(at.subscribe(filter, WatchCursor.parse(cursor), watcher)).isPresent();
    }

    private static void publish(WatchHub hub, long logIndex, String... pools) {
        hub.applied(
                logIndex,
                Stream.of(pools)
                        .map(pool -> new Change(
                                new PoolName(pool),
                                ChangeKind.GRANTED,
                                Trigger.NONE,
                                Optional.empty(),
                                Optional.empty(),
                                0,
                                0,
                                List.of()))
                        .toList());
    }

    private static String[] numbered(int from, int to) {
        return IntStream.range(from, to).mapToObj("p%04d"::formatted).toArray(String[]::new);
    }

    private static List<PoolView> pools(String... names) {
        return Stream.of(names)
                .map(name -> new PoolView(
                        new PoolName(name),
                        new LeaseState.Vacant(ClusterTime.ZERO, Trigger.NONE, Optional.empty()),
                        Optional.empty(),
                        0,
                        0,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        PoolSettings.DEFAULT,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        0,
                        false,
                        0,
                        0,
                        SettingsOverrides.NONE,
                        PoolView.TimingSource.DEFAULT,
                        PoolCheckpoints.NONE,
                        List.of(),
                        Optional.empty(),
                        JobsView.NONE,
                        0,
                        List.of(),
                        Optional.empty(),
                        GiveWayView.NONE,
                        Optional.empty(),
                        Optional.empty()))
                .toList();
    }
}
