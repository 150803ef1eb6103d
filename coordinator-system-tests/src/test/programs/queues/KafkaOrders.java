package queues;

import dev.coordinator.client.Epoch;
import dev.coordinator.spring.PrimaryLifecycle;
import java.util.concurrent.CompletableFuture;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.stereotype.Component;
import queues.Queues.Orders;

@Component
class KafkaOrders implements PrimaryLifecycle {

    private final KafkaListenerEndpointRegistry listeners;
    private final Orders orders;

    KafkaOrders(KafkaListenerEndpointRegistry listeners, Orders orders) {
        this.listeners = listeners;
        this.orders = orders;
    }

    @KafkaListener(id = "orders", topics = "orders", autoStartup = "false")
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
