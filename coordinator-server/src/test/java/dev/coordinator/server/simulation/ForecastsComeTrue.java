package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Explanation;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A forecast comes true: the predicted successor becomes primary within the predicted time, if the primary is silent
 * from then on and nothing else happens.
 *
 * <p>Pools are asked for forecasts at random entries. A forecast is dropped as soon as {@link ForecastAssumptions} no
 * longer holds; the next grant checks the rest.
 */
final class ForecastsComeTrue implements LogInvariant {

    /**
     * Forecasts are made at one in so many entries, selected by entry number, so that observation doesn't change the
     * run.
     */
    private static final long ONE_IN = 16;

    private final CoverageReport coverageReport;
    private final Map<PoolName, Forecast> open = new HashMap<>();

    ForecastsComeTrue(CoverageReport coverageReport) {
        this.coverageReport = coverageReport;
    }

    /** A forecast, its time and its assumptions. */
    private record Forecast(ClusterTime madeAt, Explanation predicted, ForecastAssumptions forecastAssumptions) {

        Optional<InstanceId> next() {
            return predicted.next();
        }

        /** Whether it predicts more than the end of the lease and a designation. */
        boolean hasOtherChanges() {
            return predicted.predictedChanges().stream()
                    .map(each -> each.change().kind())
                    .anyMatch(kind -> kind != ChangeKind.VACATED && kind != ChangeKind.DESIGNATED);
        }
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        open.entrySet().removeIf(each -> isOver(appliedCommand, each.getKey(), each.getValue()));
        if (appliedCommand.processed().isEmpty() && mix(appliedCommand.index()) % ONE_IN == 0) {
            appliedCommand.after().pools().stream()
                    .filter(pool -> AppliedCommand.held(pool).isPresent() && !open.containsKey(pool.name()))
                    .forEach(pool -> makeForecast(appliedCommand, pool));
        }
    }

    private static long mix(long index) {
        return (index * 0x9E3779B97F4A7C15L) >>> 40;
    }

    private void makeForecast(AppliedCommand appliedCommand, PoolSnapshot pool) {
        Explanation predicted = appliedCommand.machine().explain(pool.name()).orElseThrow();
        ForecastAssumptions forecastAssumptions = ForecastAssumptions.of(pool, appliedCommand.now());
        require(
                predicted
                        .next()
                        .filter(id -> AppliedCommand.held(pool)
                                .orElseThrow()
                                .grant()
                                .primary()
                                .equals(id))
                        .isEmpty(),
                pool.name(),
                "the dead primary itself is predicted as its successor");
        boolean countsOnTheOverdue =
                predicted.next().filter(forecastAssumptions::isOnTime).isEmpty()
                        && predicted.next().isPresent();
        // Wall clocks differ between nodes, and the next leader isn't known.
        boolean dependsOnWallClocks = predicted.predictedChanges().stream()
                .anyMatch(each -> each.change().cause() == ChangeCause.TOO_LATE);
        if (!countsOnTheOverdue && !dependsOnWallClocks) {
            open.put(pool.name(), new Forecast(appliedCommand.now(), predicted, forecastAssumptions));
        }
    }

    private boolean isOver(AppliedCommand appliedCommand, PoolName pool, Forecast forecast) {
        if (!forecast.forecastAssumptions.holds(appliedCommand, pool)) {
            return true;
        }
        for (Change change : changes(appliedCommand, pool)) {
            boolean chosen = change.kind() == ChangeKind.DESIGNATED
                    && change.to()
                            .filter(forecast.forecastAssumptions::isOnTime)
                            .isPresent();
            if (chosen || change.kind() == ChangeKind.GRANTED) {
                require(
                        change.to().equals(forecast.next()),
                        pool,
                        "at " + forecast.madeAt + " " + forecast.next() + " was predicted, but the primary is "
                                + change.to());
            }
            if (change.kind() == ChangeKind.GRANTED) {
                checkTime(appliedCommand, pool, forecast);
                return true;
            }
        }
        return false;
    }

    private static Collection<Change> changes(AppliedCommand appliedCommand, PoolName pool) {
        return appliedCommand.changes().stream()
                .filter(change -> change.pool().equals(pool))
                .toList();
    }

    /** If an instance checks in later than asked, the prediction is allowed to be late by as much. */
    private void checkTime(AppliedCommand appliedCommand, PoolName pool, Forecast forecast) {
        InstanceSnapshot before = AppliedCommand.instance(
                        appliedCommand.before(), pool, forecast.next().orElseThrow())
                .orElseThrow();
        long mayBeSpreadBy = (before.nextCheckInMillis() - before.lastCheckInMillis()) / 10;
        long late = Math.max(0, appliedCommand.now().millis() - before.nextCheckInMillis() - mayBeSpreadBy);
        long took = appliedCommand.now().millisSince(forecast.madeAt);
        long predicted = forecast.predicted.worstCaseMillis().orElseThrow();
        require(
                took - late <= predicted,
                pool,
                "at " + forecast.madeAt + " " + predicted + "ms were predicted at most, but it took " + took + "ms, "
                        + late + "ms of them because of a late check-in");
        coverageReport.count(CoverageItem.FORECASTS);
        coverageReport.count(CoverageItem.FORECASTS_WITH_CHANGES, forecast.hasOtherChanges() ? 1 : 0);
    }
}
