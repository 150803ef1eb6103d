package dev.coordinator.recipes;

import dev.coordinator.client.Epoch;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Check that rejects the transactions of former primaries. docs/guide/fencing.md shows its table. */
@Component
class Fence {

    private final JdbcClient jdbc;

    Fence(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @Transactional(propagation = Propagation.MANDATORY) // fails outside of a transaction
    public void pass(Epoch epoch) {
        int rows = jdbc.sql("UPDATE fence SET epoch = :epoch WHERE pool = 'billing' AND epoch <= :epoch")
                .param("epoch", epoch.number())
                .update();
        if (rows == 0) {
            throw new IllegalStateException("the fence rejects epoch " + epoch); // unchecked, so Spring rolls back
        }
    }
}
