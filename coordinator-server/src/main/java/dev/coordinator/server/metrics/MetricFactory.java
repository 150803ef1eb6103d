package dev.coordinator.server.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Creates and registers metrics. Suppliers of gauges are called at every scrape and must not block. */
record MetricFactory(PrometheusRegistry registry) {

    Counter counter(String name, String help, String... labels) {
        return Counter.builder()
                .withoutExemplars()
                .name(name)
                .help(help)
                .labelNames(labels)
                .register(registry);
    }

    /** A histogram without a unit. */
    Histogram histogram(String name, String help, double[] upperBounds, String... labels) {
        return register(Histogram.builder().withoutExemplars(), name, help, upperBounds, labels);
    }

    Histogram histogram(String name, String help, Unit unit, double[] upperBounds, String... labels) {
        return register(Histogram.builder().withoutExemplars().unit(unit), name, help, upperBounds, labels);
    }

    private Histogram register(
            Histogram.Builder histogram, String name, String help, double[] upperBounds, String... labels) {
        return histogram
                .name(name)
                .help(help)
                .labelNames(labels)
                .classicUpperBounds(upperBounds)
                .classicOnly()
                .register(registry);
    }

    /** A gauge that is set. */
    Gauge settableGauge(String name, String help, String... labels) {
        return Gauge.builder()
                .withoutExemplars()
                .name(name)
                .help(help)
                .labelNames(labels)
                .register(registry);
    }

    /** A gauge without labels. */
    void gauge(String name, String help, Supplier<? extends Number> value) {
        optionalGauge(name, help, () -> Optional.of(value.get()));
    }

    /** A gauge without labels that is left out while its value is unknown. */
    void optionalGauge(String name, String help, Supplier<Optional<? extends Number>> value) {
        register(name, help, List.of(), () -> value.get().stream().map(each -> new Point(each, List.of())));
    }

    /** A gauge with one label; the supplier determines the series. */
    void labeledGauge(String name, String help, String label, Supplier<Stream<Point>> points) {
        register(name, help, List.of(label), points);
    }

    void register(String name, String help, List<String> labels, Supplier<Stream<Point>> points) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .callback(out -> points.get()
                        .forEach(point -> out.call(
                                point.value().doubleValue(), point.labels().toArray(String[]::new))))
                .register(registry);
    }

    /** The present value of one series. */
    record Point(Number value, List<String> labels) {

        static Point of(String label, boolean isSo) {
            return new Point(isSo ? 1 : 0, List.of(label));
        }

        static Point of(String label, Number value) {
            return new Point(value, List.of(label));
        }
    }
}
