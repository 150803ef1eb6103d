package dev.coordinator.recipes;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.PrimaryTask;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.quartz.Scheduler;
import org.quartz.SchedulerException;
import org.quartz.impl.StdSchedulerFactory;

/**
 * Quartz as the work of the primary.
 *
 * @param settings of a JDBC job store that all instances share, without Quartz's own clustering
 */
record QuartzWork(Properties settings) implements PrimaryTask {

    @Override
    public void run(Epoch epoch) throws SchedulerException {
        Scheduler scheduler = new StdSchedulerFactory(settings).getScheduler();
        try {
            scheduler.getContext().put("epoch", epoch); // for the fence of the jobs
            scheduler.start(); // makes up the triggers that have misfired
            new CountDownLatch(1).await();
        } catch (InterruptedException mustStop) {
            // The interrupt is cleared, so it can't end the wait below.
        } finally {
            scheduler.shutdown(true); // waits for the running jobs
        }
    }
}
