package dev.coordinator.client.fencing;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.PrimaryTask;
import java.sql.SQLException;

/** Posts entries while this instance is primary. */
final class LedgerPosting implements PrimaryTask {

    private final SqlLedger ledger;
    private final Inbox inbox;

    LedgerPosting(SqlLedger ledger, Inbox inbox) {
        this.ledger = ledger;
        this.inbox = inbox;
    }

    // region run
    @Override
    public void run(Epoch epoch) throws InterruptedException, SQLException, FencedException {
        ledger.claim(epoch); // before anything is read
        while (true) {
            SqlLedger.Entry entry = inbox.next(); // interrupted when the lease ends
            ledger.post(epoch, entry);
            inbox.done(entry);
        }
    }
    // endregion

    interface Inbox {

        /** Waits for the first entry that is not done. */
        SqlLedger.Entry next() throws InterruptedException;

        void done(SqlLedger.Entry entry);
    }
}
