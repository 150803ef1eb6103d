package dev.coordinator.spring;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Rollback of the transactions that were open when Coordinator interrupted their thread. Spring would commit after an {@link
 * InterruptedException}, as after any checked exception, and also if the method catches it.
 *
 * <p>A later transaction commits, so that a job can record that it has stopped. An interrupt that is still pending at its
 * begin waits for its end, because it would cut that transaction in half.
 */
final class InterruptedTransactions implements BeanPostProcessor, PriorityOrdered {

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager && bean instanceof PlatformTransactionManager) {
            manager.addListener(new CommitCheck());
        }
        return bean;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    private static final class CommitCheck implements TransactionExecutionListener {

        private record Begin(long interrupts, boolean defersInterrupt) {}

        private static final Begin UNDISTURBED = new Begin(0, false);

        private final Map<TransactionExecution, Begin> begins = new ConcurrentHashMap<>();

        @Override
        public void beforeBegin(TransactionExecution transaction) {
            long interrupts = GuardedCall.interruptsOfThread();
            if (interrupts > 0) {
                begins.put(
                        transaction,
                        new Begin(interrupts, GuardedCall.interruptedOnThread() > 0 && Thread.interrupted()));
            }
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure != null) {
                end(transaction);
            }
        }

        /** Spring rolls back after this exception. After a {@code TransactionException}, it wouldn't. */
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (GuardedCall.interruptsOfThread()
                    > begins.getOrDefault(transaction, UNDISTURBED).interrupts()) {
                throw new IllegalStateException("the transaction is rolled back, because its run on the primary was"
                        + " interrupted, and may have left its work half done");
            }
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            end(transaction);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            end(transaction);
        }

        private void end(TransactionExecution transaction) {
            Begin begin = begins.remove(transaction);
            if (begin != null && begin.defersInterrupt()) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
