package dev.coordinator.client.fencing;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import dev.coordinator.client.Epoch;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Filter that rejects requests of old epochs.
 *
 * <p>Requests of one epoch run concurrently. The first one of a new epoch waits for them.
 */
final class EpochFilter extends Filter {

    static final String HEADER = "Coordinator-Epoch";
    private static final int MAX_BODY = 1 << 20;

    private final ReadWriteLock requests = new ReentrantReadWriteLock(true);
    private final EpochFile file;
    private long highest;

    EpochFilter(EpochFile file) throws IOException {
        this.file = file;
        this.highest = file.read();
    }

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        Optional<Epoch> epoch = epoch(exchange);
        // Read the body before the lock is taken: a suspended sender then blocks no other request.
        byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY + 1);
        if (epoch.isEmpty() || body.length > MAX_BODY) {
            response(exchange, epoch.isEmpty() ? 400 : 413);
            return;
        }
        exchange.setStreams(new ByteArrayInputStream(body), null);
        raise(epoch.get());
        requests.readLock().lock();
        try {
            if (epoch.get().number() < highest) {
                exchange.getResponseHeaders().set(HEADER, Long.toString(highest));
                response(exchange, 412);
            } else {
                chain.doFilter(exchange);
            }
        } finally {
            requests.readLock().unlock();
        }
    }

    private void raise(Epoch epoch) throws IOException {
        if (!isAbove(epoch)) {
            return;
        }
        requests.writeLock().lock();
        try {
            if (epoch.number() > highest) {
                file.write(epoch);
                highest = epoch.number();
            }
        } finally {
            requests.writeLock().unlock();
        }
    }

    private boolean isAbove(Epoch epoch) {
        requests.readLock().lock();
        try {
            return epoch.number() > highest;
        } finally {
            requests.readLock().unlock();
        }
    }

    private static Optional<Epoch> epoch(HttpExchange exchange) {
        try {
            return Optional.of(
                    new Epoch(Long.parseLong(exchange.getRequestHeaders().getFirst(HEADER))));
        } catch (IllegalArgumentException e) { // missing, no number, or out of range
            return Optional.empty();
        }
    }

    private static void response(HttpExchange exchange, int status) throws IOException {
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    @Override
    public String description() {
        return "refuses requests of epochs that are over";
    }
}
