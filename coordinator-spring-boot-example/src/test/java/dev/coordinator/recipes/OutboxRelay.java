package dev.coordinator.recipes;

import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.spring.PrimaryOnly;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Job that sends the rows of an outbox to a broker, each at least once. */
@Component
class OutboxRelay {

    private final JdbcClient jdbc;
    private final Membership membership;
    private final Broker broker;

    OutboxRelay(JdbcClient jdbc, Membership membership, Broker broker) {
        this.jdbc = jdbc;
        this.membership = membership;
        this.broker = broker;
    }

    record Message(long id, String payload) {}

    @Scheduled(fixedDelay = 200)
    @PrimaryOnly(fenced = true)
    @Transactional
    public void relay(Epoch epoch) {
        Checkpoints position = membership.checkpoints(epoch);
        String from = position.get("from").orElse("1:1:");
        String to = position.get("to").orElseGet(this::snapshot);
        @SuppressWarnings("NullAway") // No row maps to null.
        List<Message> batch = jdbc.sql("""
                SELECT id, payload FROM outbox
                WHERE tx >= pg_snapshot_xmin(:from::pg_snapshot) AND NOT pg_visible_in_snapshot(tx, :from::pg_snapshot)
                  AND pg_visible_in_snapshot(tx, :to::pg_snapshot) AND id > :id::bigint
                ORDER BY id LIMIT 100
                """)
                .params(Map.of("from", from, "to", to, "id", position.get("id").orElse("0")))
                .query(Message.class)
                .list();
        for (Message message : batch) {
            broker.send(message.id(), message.payload()); // returns when the broker has confirmed it
        }
        if (batch.size() == 100) {
            membership.writeCheckpoints(
                    epoch, Map.of("to", to, "id", "" + batch.get(99).id()));
        } else if (!batch.isEmpty() || position.get("to").isPresent()) {
            membership.writeCheckpoints(epoch, Map.of("from", to, "to", "", "id", ""));
        }
    }

    private String snapshot() {
        return jdbc.sql("SELECT pg_current_snapshot()::text")
                .query(String.class)
                .single();
    }

    interface Broker {
        void send(long id, String payload);
    }
}
