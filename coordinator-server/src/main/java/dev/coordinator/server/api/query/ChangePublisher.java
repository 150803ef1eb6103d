package dev.coordinator.server.api.query;

import dev.coordinator.gateway.http.LongPolls;
import dev.coordinator.gateway.http.LongPolls.PoolChange;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.server.api.call.ApiServerConfig;
import dev.coordinator.server.api.checkin.NudgeDispatcher;
import dev.coordinator.server.api.cluster.ActivityLog;
import dev.coordinator.server.api.message.EnumProtoMapper;
import dev.coordinator.server.config.NodeConfiguration.ApiLimits;
import dev.coordinator.server.replication.ChangeListener;
import dev.coordinator.server.watch.WatchHub;
import dev.coordinator.server.watch.WatchHub.WatchLimits;
import dev.coordinator.time.Time;
import java.util.List;

/**
 * Publishes changes of pools to watches, sessions and long polls. Create it before the replica that reports changes to
 * it, and close it after the replica. Never delays the thread that applies the log.
 */
public final class ChangePublisher implements ChangeListener, AutoCloseable {

    private final WatchHub hub;
    private final Time time;
    private final NudgeDispatcher nudges = new NudgeDispatcher();
    private final LongPolls longPolls = new LongPolls();
    private final HandoverSignals handovers = new HandoverSignals();
    private final ActivityLog activity = new ActivityLog();

    private ChangePublisher(WatchHub hub, Time time) {
        this.time = time;
        this.hub = hub;
    }

    /** Creates one without subscribers. */
    public static ChangePublisher open(ApiServerConfig settings, Time time) {
        ApiLimits limits = settings.limits();
        return new ChangePublisher(
                new WatchHub(
                        settings.clusterId(),
                        new WatchLimits(
                                limits.maxWatches(), limits.watchBacklog(), WatchLimits.DEFAULT_BUFFERED_CHANGES),
                        time),
                time);
    }

    @Override
    public void announced(long logIndex, List<Change> changes) {
        nudges.publish(logIndex, changes);
        for (Change change : changes) {
            if (change.kind() == Change.ChangeKind.DESIGNATED) {
                change.to().ifPresent(to -> longPolls.designated(change.pool().value(), to.value(), logIndex));
            }
        }
    }

    @Override
    public void applied(long logIndex, List<Change> changes) {
        nudges.publish(logIndex, changes);
        activity.record(logIndex, changes, time.millis());
        hub.applied(logIndex, changes);
        changes.forEach(handovers::applied);
        changes.forEach(change -> longPolls.poolChanged(toPoolChange(logIndex, change)));
    }

    private static PoolChange toPoolChange(long logIndex, Change change) {
        return new PoolChange(
                logIndex,
                change.pool().value(),
                EnumProtoMapper.kind(change.kind()),
                change.epoch(),
                change.from().map(InstanceId::value).orElse(""),
                change.to().map(InstanceId::value).orElse(""));
    }

    @Override
    public void stateReplaced(long logIndex) {
        hub.stateReplaced(logIndex);
        longPolls.stateReplaced(logIndex);
    }

    /** Ends all watches; later changes are dropped. */
    @Override
    public void close() {
        hub.close();
    }

    public WatchHub hub() {
        return hub;
    }

    public ActivityLog activity() {
        return activity;
    }

    public HandoverSignals handovers() {
        return handovers;
    }

    public LongPolls longPolls() {
        return longPolls;
    }

    public NudgeDispatcher nudges() {
        return nudges;
    }
}
