package dev.coordinator.cli.bench;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Situation in which many instances connect to small nodes. */
enum StormCase {
    /** Nodes that have served no instance yet. */
    FRESH(10, 0, 900, 20),
    /** Nodes that serve instances, when more arrive than they can accept. */
    OVERLOAD(25, Integer.getInteger("storm.connected", 900), 7_500, 5);

    final int cpuPercent;
    final int connected;
    final int arriving;
    final Duration ramp;

    StormCase(int cpuPercent, int connected, int arriving, int rampSeconds) {
        this.cpuPercent = cpuPercent;
        this.connected = connected;
        this.arriving = Integer.getInteger("storm.instances", arriving);
        this.ramp = Duration.ofSeconds(rampSeconds);
    }

    static Stream<StormCase> chosen() {
        return Stream.of(System.getProperty("storm.cases", "FRESH,OVERLOAD").split(","))
                .map(StormCase::valueOf);
    }

    List<Contender> contenders() {
        return switch (this) {
            case FRESH -> Contender.chosenBy("storm.contenders", Contender.ETCD);
            case OVERLOAD ->
                Contender.chosenBy(
                        "storm.contenders",
                        Contender.ETCD,
                        Contender.ETCD_ONE_THREAD,
                        Contender.ETCD_PATIENT,
                        Contender.ETCD_ONE_THREAD_PATIENT);
        };
    }
}
