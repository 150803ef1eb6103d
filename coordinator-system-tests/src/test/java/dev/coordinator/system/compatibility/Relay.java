package dev.coordinator.system.compatibility;

import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Port on the loopback device that leads to a node only when a test lets it. At first it refuses connections. */
final class Relay implements AutoCloseable {

    /** Keeps the port from other processes, without listening. */
    private final Socket reservation = new Socket();

    private final ServerSocket server = new ServerSocket();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    Relay() throws IOException {
        reservation.setReuseAddress(true);
        reservation.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    String address() {
        return HostAndPort.fromParts(reservation.getLocalAddress().getHostAddress(), reservation.getLocalPort())
                .toString();
    }

    /** Connections succeed, but receive no response. */
    void listen() throws IOException {
        if (!server.isBound()) {
            server.setReuseAddress(true);
            server.bind(reservation.getLocalSocketAddress());
        }
    }

    /** Connects earlier and later connections to this {@code host:port}. */
    void forwardTo(String node) throws IOException {
        listen();
        int colon = node.lastIndexOf(':');
        threads.execute(() -> {
            try {
                while (!server.isClosed()) {
                    Socket client = server.accept();
                    sockets.add(client);
                    Socket target = new Socket(node.substring(0, colon), Integer.parseInt(node.substring(colon + 1)));
                    sockets.add(target);
                    threads.execute(() -> copy(client, target));
                    threads.execute(() -> copy(target, client));
                }
            } catch (IOException closed) {
                // The program has ended.
            }
        });
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // One side has closed its connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        reservation.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }
}
