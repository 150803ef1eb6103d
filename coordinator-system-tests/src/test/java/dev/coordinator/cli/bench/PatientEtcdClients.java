package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.CheckInClient.ResponseListener;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Clients of etcd that keep their connection after a timeout, with its streams and its pending request. A timeout then
 * costs the nodes nothing. They connect again only if the node has closed the connection.
 */
final class PatientEtcdClients implements SiteInstance.Connector {

    private final ChannelOpener channels;
    private final Map<Integer, KeptConnection> byInstance = new ConcurrentHashMap<>();

    PatientEtcdClients(ChannelOpener channels) {
        this.channels = channels;
    }

    @Override
    public CheckInClient connect(int instance, int node, EventLoop loop, ResponseListener listener) {
        KeptConnection kept = byInstance.get(instance);
        if (kept == null || kept.channel.isShutdown()) {
            kept = new KeptConnection(channels.open(instance, node, loop), loop, listener);
            byInstance.put(instance, kept);
        }
        kept.listener = listener;
        return kept;
    }

    /** Connection that serves one attempt of an instance after the other. Confined to its event loop. */
    private static final class KeptConnection implements CheckInClient, ResponseListener {

        private final ManagedChannel channel;
        private final EtcdSiteClient client;
        private ResponseListener listener;
        private boolean isPending;

        KeptConnection(ManagedChannel channel, EventLoop loop, ResponseListener listener) {
            this.channel = channel;
            this.listener = listener;
            this.client = new EtcdSiteClient(channel, loop, this);
        }

        @Override
        public void send(SimulatedInstance instance) {
            if (!isPending) {
                isPending = true;
                client.send(instance);
            }
        }

        @Override
        public void onResponse(SimulatedInstance instance) {
            isPending = false;
            listener.onResponse(instance);
        }

        @Override
        public void onFailure(SimulatedInstance instance, String why) {
            onDisconnected(why);
        }

        @Override
        public void onDisconnected(String why) {
            isPending = false;
            listener.onDisconnected(why);
        }

        @Override
        public void close() {
            // The connection stays. When the site ends, its event loop closes the socket.
        }
    }
}
