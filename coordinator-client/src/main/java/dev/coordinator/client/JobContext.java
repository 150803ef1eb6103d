package dev.coordinator.client;

import dev.coordinator.client.CheckpointQueue.PendingWrite;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.time.Time;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * What the scheduled jobs need from their membership.
 *
 * @param writes sends a write, without the limits for the application's checkpoints
 * @param ownThreads for calls that may block
 * @param wake lets the event loop update the scheduler. Any thread may call it
 */
record JobContext(
        InstanceIncarnation instance,
        RunGate gate,
        JobChannel channel,
        Consumer<PendingWrite> writes,
        Time time,
        ThreadFactory jobThreads,
        Executor ownThreads,
        Runnable wake) {}
