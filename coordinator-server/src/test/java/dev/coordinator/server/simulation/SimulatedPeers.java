package dev.coordinator.server.simulation;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.PeerTransport;
import java.time.Duration;

/** Requests between nodes. They may be late, or lost in either direction. */
final class SimulatedPeers implements PeerTransport {

    private final SimulationContext simulationContext;
    private final Cluster cluster;
    private final SimulatedNode sender;
    private final int generation;

    SimulatedPeers(SimulationContext simulationContext, Cluster cluster, SimulatedNode sender, int generation) {
        this.simulationContext = simulationContext;
        this.cluster = cluster;
        this.sender = sender;
        this.generation = generation;
    }

    @Override
    public void serve(PeerRequestHandler service) {
        cluster.setService(sender, generation, service);
    }

    @Override
    public void send(NodeId to, byte[] request, Duration timeout, PeerCallback reply) {
        SimulatedNode receiver = cluster.node(to);
        if (!receiver.isUp()) {
            sender.soon(reply::notSent);
            return;
        }
        OnceOnlyCallback once = new OnceOnlyCallback(reply);
        int sentIn = cluster.number();
        sender.inNanos(timeout.toNanos(), once::unknown);
        simulationContext.simulatedTime().in(cluster.delay(sender, receiver), () -> {
            if (sentIn == cluster.number() && cluster.areLinked(sender, receiver) && receiver.isUp()) {
                receiver.whenAwake(() -> cluster.service(receiver)
                        .handle(
                                request,
                                response -> simulationContext
                                        .simulatedTime()
                                        .in(cluster.delay(receiver, sender), () -> respond(receiver, once, response))));
            }
        });
    }

    @Override
    public void broadcast(byte[] message) {
        for (SimulatedNode receiver : cluster.nodes()) {
            if (receiver != sender) {
                cluster.deliver(
                        sender, receiver, () -> cluster.service(receiver).handle(message, _ -> {}));
            }
        }
    }

    private void respond(SimulatedNode receiver, OnceOnlyCallback once, byte[] response) {
        if (cluster.areLinked(sender, receiver)) {
            sender.whenAwake(() -> once.responded(response));
        }
    }

    private static final class OnceOnlyCallback {
        private final PeerCallback reply;
        private boolean over;

        OnceOnlyCallback(PeerCallback reply) {
            this.reply = reply;
        }

        void responded(byte[] response) {
            if (!over) {
                over = true;
                reply.responded(response);
            }
        }

        void unknown() {
            if (!over) {
                over = true;
                reply.outcomeUnknown();
            }
        }
    }
}
