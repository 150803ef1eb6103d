package billing;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;

// region quarkus
@Startup
@Singleton
class InvoiceJob {

    private final Coordinator coordinator;
    private final Membership billing;

    InvoiceJob(
            @ConfigProperty(name = "billing.nodes") String[] nodes,
            @ConfigProperty(name = "billing.instance") String instance) {
        coordinator = Coordinator.connect(nodes);
        billing = coordinator.join(Member.of("billing", instance));
        billing.waitForRole(); // so that the first run is on time
    }

    @Scheduled(every = "${billing.interval:1m}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    void sendInvoices() throws Exception {
        billing.runIfPrimary(epoch -> Invoices.send(epoch.number()));
    }

    void stop(@Observes ShutdownEvent event) {
        coordinator.close(); // releases the lease if the job ends in time
    }
}
// endregion
