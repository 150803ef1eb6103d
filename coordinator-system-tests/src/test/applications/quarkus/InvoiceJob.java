package billing;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.JobRun;
import dev.coordinator.client.Member;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;
import org.eclipse.microprofile.config.inject.ConfigProperty;

@Startup
@Singleton
class InvoiceJob {

    private final Coordinator coordinator;

    InvoiceJob(
            @ConfigProperty(name = "billing.nodes") String[] nodes,
            @ConfigProperty(name = "billing.instance") String instance) {
        coordinator = Coordinator.connect(nodes);
        coordinator
                .join(Member.of("billing", instance))
                .schedule("invoices", Duration.ofSeconds(1), () -> Invoices.send(JobRun.current().epoch().number()));
    }

    void stop(@Observes ShutdownEvent event) {
        System.out.println("stopping");
        coordinator.close(); // waits for the job, before Quarkus closes what it needs
    }
}
