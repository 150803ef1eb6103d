package dev.coordinator.spring;

import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Check before each commit, which rolls back the transactions of a run that was interrupted for the lease. Spring would
 * commit after an {@link InterruptedException}, as after any checked exception, and also if the method catches it.
 */
final class InterruptedTransactions implements BeanPostProcessor, PriorityOrdered, TransactionExecutionListener {

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.remove(this); // Spring Boot adds each bean that is such a listener.
            listeners.add(this);
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    /** Spring rolls back after this exception. After a {@code TransactionException}, it wouldn't. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        if (JobCalls.ofThisThread().stream().anyMatch(JobCall::wasInterrupted)) {
            throw new IllegalStateException("the transaction is rolled back, because its run on the primary was"
                    + " interrupted, and may have left its work half done");
        }
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
