package dev.coordinator.recipes;

import dev.coordinator.spring.PrimaryOnly;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Job in the release that moves from ShedLock to Coordinator, and so holds both locks. */
@Component
class InvoiceJob {

    private final Invoices invoices;

    InvoiceJob(Invoices invoices) {
        this.invoices = invoices;
    }

    @Scheduled(cron = "0 0 * * * *")
    @PrimaryOnly
    @SchedulerLock(name = "invoices", lockAtMostFor = "10m", lockAtLeastFor = "1m")
    public void sendInvoices() {
        invoices.send();
    }

    interface Invoices {
        void send();
    }
}
