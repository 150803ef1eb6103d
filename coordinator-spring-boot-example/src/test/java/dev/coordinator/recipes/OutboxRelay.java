package dev.coordinator.recipes;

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

    private final Fence fence;
    private final JdbcClient jdbc;
    private final Membership membership;
    private final Broker broker;

    OutboxRelay(Fence fence, JdbcClient jdbc, Membership membership, Broker broker) {
        this.fence = fence;
        this.jdbc = jdbc;
        this.membership = membership;
        this.broker = broker;
    }

    record Message(String tx, long id, String payload) {}

    @Scheduled(fixedDelay = 200)
    @PrimaryOnly
    @Transactional
    public void relay(Epoch epoch) {
        fence.pass(epoch); // waits for a batch of the last primary
        String position = membership.checkpoints(epoch).get("outbox").orElse("0:0");
        List<Message> batch = jdbc.sql("""
                SELECT tx::text, id, payload FROM outbox
                WHERE (tx, id) > (?::xid8, ?::bigint) AND tx < pg_snapshot_xmin(pg_current_snapshot())
                ORDER BY outbox.tx, id LIMIT 100
                """)
                .params(List.of(position.split(":", 2)))
                .query(Message.class)
                .list();
        for (Message message : batch) {
            broker.send(message.id(), message.payload()); // returns when the broker has confirmed it
        }
        if (!batch.isEmpty()) {
            Message last = batch.get(batch.size() - 1);
            membership.writeCheckpoints(epoch, Map.of("outbox", last.tx() + ":" + last.id()));
        }
    }

    interface Broker {
        void send(long id, String payload);
    }
}
