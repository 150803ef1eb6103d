package dev.coordinator.system.faults;

import dev.coordinator.system.faults.Network.Link;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Ways in which a node of the liveness mode fails. Nothing repairs it while the other nodes are measured. */
enum LastingFailure {
    KILLED,
    FROZEN,
    /** No packet passes between it and the other nodes. */
    CUT_OFF,
    /** Packets to it are lost. */
    DEAF,
    /** Packets from it are lost. */
    MUTE,
    /** It can connect to the other nodes, but the healthy ones can't connect to it. */
    FIREWALLED,
    /** Neither reads nor writes end. */
    HUNG_DISK;

    /**
     * Breaks a node until the stage is repaired.
     *
     * @return whether the failure has had an effect yet
     */
    BooleanSupplier inflict(LivenessStage stage, int node, List<Integer> healthy)
            throws IOException, InterruptedException {
        List<Integer> victim = List.of(node);
        return switch (this) {
            case KILLED -> {
                stage.nodes.kill(node);
                yield () -> !stage.nodes.process(node).isAlive();
            }
            case FROZEN -> {
                stage.untilRepair(NodeFaults.freeze(stage.nodes.process(node).handle()));
                yield stage.nodes.process(node)::isAlive;
            }
            case CUT_OFF -> losesPackets(stage.impair(Link.between(victim, stage.all), Impairment.CUT));
            case DEAF -> losesPackets(stage.impair(Link.from(stage.all, victim), Impairment.CUT));
            case MUTE -> losesPackets(stage.impair(Link.from(victim, stage.all), Impairment.CUT));
            case FIREWALLED -> {
                int port = stage.nodes.node(node).addresses().raftPort();
                yield losesPackets(stage.impair(Link.from(healthy, victim), Impairment.firewall(port)));
            }
            case HUNG_DISK -> {
                ThreadHolder disk = stage.untilRepair(stage.patients.get(node).hangReadsAndWrites());
                yield () -> disk.calls() > 0;
            }
        };
    }

    private static BooleanSupplier losesPackets(Network.Impaired links) {
        return () -> links.packets() > 0;
    }
}
