package queues;

import dev.coordinator.client.Epoch;
import dev.coordinator.spring.PrimaryLifecycle;
import java.util.concurrent.CompletableFuture;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.stereotype.Component;
import queues.Queues.Orders;

// region jms
@Component
class JmsOrders implements PrimaryLifecycle {

    private final JmsListenerEndpointRegistry listeners;
    private final Orders orders;

    JmsOrders(JmsListenerEndpointRegistry listeners, Orders orders) {
        this.listeners = listeners;
        this.orders = orders;
    }

    @JmsListener(id = "orders", destination = "orders")
    void receive(String order) {
        orders.process(order);
    }

    @Override
    public void start(Epoch epoch) {
        listeners.getListenerContainer("orders").start();
    }

    @Override
    public void stop() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        listeners.getListenerContainer("orders").stop(() -> stopped.complete(null));
        stopped.join(); // until the message in progress is done
    }
}
// endregion
