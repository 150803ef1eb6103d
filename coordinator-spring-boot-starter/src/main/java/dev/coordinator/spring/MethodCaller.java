package dev.coordinator.spring;

/**
 * Kind of caller of a {@link PrimaryOnly} method. It decides what the call waits for, and what happens on a standby. If
 * several kinds apply, the first one counts.
 */
sealed interface MethodCaller {

    /** Another guarded method or job on this thread. The call never waits, and throws if it can't run. */
    record EnclosingRun() implements MethodCaller {}

    /** Spring's scheduler. Each instance gets the call, so a standby skips it. */
    record SchedulerTick() implements MethodCaller {}

    /**
     * A runner, or a listener of the application's start. Each instance gets the call, so a standby skips it.
     *
     * @param precedesBeans whether the {@link PrimaryLifecycle} beans start only after the caller has returned
     */
    record StartupStep(boolean precedesBeans) implements MethodCaller {}

    /** An event of the application context. A standby skips the call. */
    record PublishedEvent() implements MethodCaller {}

    /** Any other code, such as a web request or Quartz. It may call only this instance, so a standby throws. */
    record OtherCaller() implements MethodCaller {}
}
