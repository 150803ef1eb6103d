package dev.coordinator.server.api.query;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.lease.PoolName;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.query.ResultPage.PageRequest;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.watch.WatchCursor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Fuzz target for cursors and page tokens, which clients send back to resume a watch or a list. */
public final class CursorsTarget implements FuzzTarget {

    @Override
    public boolean accepts(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        Optional<String> cursor = WatchCursor.parse(text).map(WatchCursor::text);
        cursor.ifPresent(encoded -> require(
                WatchCursor.parse(encoded).map(WatchCursor::text).equals(cursor),
                "a cursor changes when it is sent back"));
        Optional<PoolName> after = after(text);
        after.ifPresent(pool -> require(
                after(PageRequest.tokenAfter(pool.value())).equals(after),
                "a page token changes when it is sent back"));
        return cursor.isPresent() || after.isPresent();
    }

    private static Optional<PoolName> after(String token) {
        return PageRequest.parse(0, token, PoolName::new, new FieldViolations()).after();
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                "c1-42-0".getBytes(StandardCharsets.UTF_8),
                "0123456789abcdef0123456789abcdef-123456789012345678-999999999".getBytes(StandardCharsets.UTF_8),
                PageRequest.tokenAfter("orders/eu-1").getBytes(StandardCharsets.UTF_8));
    }
}
