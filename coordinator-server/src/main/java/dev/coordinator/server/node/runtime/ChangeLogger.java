package dev.coordinator.server.node.runtime;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.server.replication.ChangeListener;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listener that logs every change, one line each, and passes it on.
 *
 * <p>The thread that applies the Raft log never waits for a pipe or disk: lines that don't fit into the queue are counted, and
 * their number is logged.
 */
final class ChangeLogger implements ChangeListener {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeLogger.class);

    private final ChangeListener next;
    private final Executor writer;
    private final AtomicLong lost = new AtomicLong();

    /**
     * Passes everything on to {@code next}.
     *
     * @param writer runs one task after the other; rejects tasks when its queue is full
     */
    ChangeLogger(ChangeListener next, Executor writer) {
        this.next = next;
        this.writer = writer;
    }

    /** Not logged: {@link #applied} follows. */
    @Override
    public void announced(long logIndex, List<Change> changes) {
        next.announced(logIndex, changes);
    }

    @Override
    public void applied(long logIndex, List<Change> changes) {
        next.applied(logIndex, changes);
        try {
            writer.execute(() -> changes.forEach(change -> write(logIndex, change)));
        } catch (RejectedExecutionException full) {
            lost.addAndGet(changes.size());
            LogQueue.STANDARD_OUTPUT.countDropped((int) changes.stream()
                    .filter(change -> isLoggedAtInfo(change.kind()) || LOG.isDebugEnabled())
                    .count());
        }
    }

    @Override
    public void stateReplaced(long logIndex) {
        next.stateReplaced(logIndex);
    }

    private void write(long logIndex, Change change) {
        long missing = lost.getAndSet(0);
        if (missing > 0) {
            LOG.warn("event=changes-not-logged count={}", missing);
        }
        if (isLoggedAtInfo(change.kind())) {
            LOG.info(line(logIndex, change));
        } else {
            LOG.debug(line(logIndex, change));
        }
    }

    static boolean isLoggedAtInfo(ChangeKind kind) {
        return switch (kind) {
            case DESIGNATED, POOL_CREATED, POOL_REMOVED, SEAT_TAKEN -> false;
            default -> true;
        };
    }

    static String line(long logIndex, Change change) {
        StringBuilder line = new StringBuilder("event=").append(toLogText(change.kind()));
        line.append(" pool=").append(change.pool());
        change.from().ifPresent(from -> appendWord(line, "from", from));
        change.to().ifPresent(to -> appendWord(line, "to", to));
        if (change.epoch() != 0) {
            line.append(" epoch=").append(change.epoch());
        }
        line.append(" cause=").append(toLogText(change.cause()));
        if (change.kind() == ChangeKind.GRANTED) {
            line.append(" vacant_ms=").append(change.vacantForMillis());
        }
        change.job()
                .ifPresent(event -> line.append(" job=")
                        .append(event.job())
                        .append(" due=")
                        .append(Instant.ofEpochSecond(event.due())));
        if (change.scheduledWallMillis() != 0) {
            line.append(" scheduled=").append(Instant.ofEpochMilli(change.scheduledWallMillis()));
        }
        if (change.trigger().missedCheckIns() > 0) {
            line.append(" missed=").append(change.trigger().missedCheckIns());
        }
        append(line, "actor", change.trigger().requester().name());
        append(line, "comment", change.trigger().requester().comment());
        return line.append(" index=").append(logIndex).toString();
    }

    static void appendWord(StringBuilder line, String key, Object word) {
        line.append(' ').append(key).append('=').append(word);
    }

    /** Appends text of callers in quotes and on one line. */
    static void append(StringBuilder line, String key, String value) {
        if (!value.isEmpty()) {
            line.append(' ').append(key).append("=\"");
            value.codePoints().forEach(point -> {
                if (point == '"' || point == '\\') {
                    line.append('\\').appendCodePoint(point);
                } else {
                    line.appendCodePoint(Character.isISOControl(point) || isLineEnd(point) ? '?' : point);
                }
            });
            line.append('"');
        }
    }

    private static boolean isLineEnd(int point) {
        int type = Character.getType(point);
        return type == Character.LINE_SEPARATOR || type == Character.PARAGRAPH_SEPARATOR;
    }

    static String toLogText(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
