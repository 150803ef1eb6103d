package queues;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.spring.LeaseGrantedEvent;
import dev.coordinator.spring.PrimaryLifecycle;
import dev.coordinator.spring.PrimaryOnly;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.broker.BrokerService;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Programs for the starter with a broker in the same process: PROGRAM POOL ENDPOINT. README.md describes them. */
@EnableAutoConfiguration
@EnableJms
@EnableKafka
public class Queues {

    private static final Semaphore BEGUN = new Semaphore(0);

    public static void main(String[] args) throws Exception {
        System.setProperty("coordinator.pool", args[1]);
        System.setProperty("coordinator.endpoints", args[2]);
        boolean isJms = args[0].startsWith("jms");
        if (isJms) {
            startActiveMq();
        } else {
            startKafka();
        }
        Class<?> listener = isJms ? JmsOrders.class : KafkaOrders.class;
        switch (args[0].substring(args[0].indexOf('-') + 1)) {
            case "registry" -> consumeOne(isJms, isJms ? JmsRegistry.class : KafkaRegistry.class);
            case "registry-and-call" -> consumeOne(isJms, isJms ? JmsRegistry.class : KafkaRegistry.class, WarmUp.class, Prices.class);
            case "handover" -> move(listener, isJms, first -> first.getBean(Membership.class).unelectable("maintenance"));
            case "shutdown" -> move(listener, isJms, ConfigurableApplicationContext::close);
            default -> throw new IllegalArgumentException(args[0]);
        }
        event("closed");
        Runtime.getRuntime().halt(0); // A message may still be in progress.
    }

    private static void event(String text) {
        System.out.println("EVENT " + System.nanoTime() / 1_000_000 + " " + text);
    }

    private static void startActiveMq() throws Exception {
        BrokerService broker = new BrokerService();
        broker.setPersistent(false);
        broker.setUseJmx(false);
        broker.start();
        System.setProperty("spring.activemq.broker-url", "vm://localhost?create=false&jms.prefetchPolicy.all=0");
        System.setProperty("spring.jms.listener.auto-startup", "false");
    }

    private static void startKafka() {
        EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "orders");
        broker.afterPropertiesSet();
        System.setProperty("spring.kafka.bootstrap-servers", broker.getBrokersAsString());
        System.setProperty("spring.kafka.consumer.auto-offset-reset", "earliest");
        System.setProperty("spring.kafka.listener.immediate-stop", "true");
    }

    private static ConfigurableApplicationContext start(String instance, Class<?>... beans) {
        SpringApplication application = new SpringApplication(Queues.class, Orders.class);
        application.addPrimarySources(List.of(beans));
        return application.run("--coordinator.instance-id=" + instance);
    }

    private static void send(ConfigurableApplicationContext context, boolean isJms, String order) {
        if (isJms) {
            context.getBean(JmsTemplate.class).convertAndSend("orders", order);
        } else {
            context.getBean(KafkaTemplate.class).send("orders", order).join();
        }
    }

    private static void consumeOne(boolean isJms, Class<?>... beans) throws InterruptedException {
        send(start("a", beans), isJms, "1");
        BEGUN.tryAcquire(30, TimeUnit.SECONDS);
    }

    /** Moves the lease to a second instance while the first one works on an order. */
    private static void move(Class<?> listener, boolean isJms, Consumer<ConfigurableApplicationContext> stop)
            throws InterruptedException {
        ConfigurableApplicationContext first = start("a", listener);
        ConfigurableApplicationContext second = start("b", listener);
        send(second, isJms, "1");
        send(second, isJms, "2");
        BEGUN.tryAcquire(40, TimeUnit.SECONDS);
        stop.accept(first);
        BEGUN.tryAcquire(40, TimeUnit.SECONDS);
    }

    static class Orders {

        @Value("${coordinator.instance-id}")
        String instance;

        @EventListener(LeaseGrantedEvent.class)
        void granted() {
            event("primary " + instance);
        }

        /** Needs longer than the 10 s for which the plain stop of a Kafka container waits. */
        void process(String order) {
            event(instance + " began " + order);
            BEGUN.release();
            new CompletableFuture<Void>().completeOnTimeout(null, 12, TimeUnit.SECONDS).join();
            event(instance + " ended " + order);
        }
    }

    static class WarmUp {

        @Autowired
        Prices prices;

        @EventListener(ContextRefreshedEvent.class)
        @Order(0)
        void refreshed() {
            prices.load();
        }
    }

    static class Prices {

        @PrimaryOnly
        void load() {
            event("loaded");
        }
    }

    static class JmsRegistry implements PrimaryLifecycle {

        @Autowired
        JmsListenerEndpointRegistry listeners;

        @Autowired
        Orders orders;

        @JmsListener(destination = "orders")
        void receive(String order) {
            orders.process(order);
        }

        @Override
        public void start(Epoch epoch) {
            listeners.start();
        }

        @Override
        public void stop() {
            listeners.stop();
        }
    }

    static class KafkaRegistry {

        @Autowired
        KafkaListenerEndpointRegistry listeners;

        @Autowired
        Orders orders;

        @KafkaListener(id = "orders", topics = "orders", autoStartup = "false")
        void receive(String order) {
            orders.process(order);
        }

        @EventListener(LeaseGrantedEvent.class)
        void start() {
            listeners.start();
        }
    }
}
