package shop;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.SmartLifecycle;

/** Tests of an application that need no cluster. They alternate between two cached contexts, which Spring restarts. */
final class Suite {

    static void run() {
        for (Class<?> test : List.of(Orders.class, Stock.class, Orders.class, Stock.class)) {
            SummaryGeneratingListener results = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(test))
                                    .build(),
                            results);
            Shop.event("passed " + results.getSummary().getTestsSucceededCount());
        }
    }

    /** Marks the moment from which the starter may delay a start. */
    static class LastBeanBeforeStarter implements SmartLifecycle {

        private boolean isRunning;

        @Override
        public void start() {
            isRunning = true;
            Shop.event("starting");
        }

        @Override
        public void stop() {
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }
    }

    @SpringBootTest(classes = {Shop.class, LastBeanBeforeStarter.class}, properties = "part=orders")
    static class Orders {

        @Test
        void contextStarts() {
            Shop.event("started");
        }
    }

    @SpringBootTest(classes = {Shop.class, LastBeanBeforeStarter.class}, properties = "part=stock")
    static class Stock extends Orders {}
}
