package dev.coordinator.client;

import io.netty.util.concurrent.FastThreadLocal;

/**
 * The copy of Netty in {@code coordinator-client-shaded}. It must not keep the class loader of an application in memory after
 * a redeployment. An application's own Netty is left alone.
 */
final class BundledNetty {

    /** The build of that jar renames this property together with the classes. */
    private static final String JFR_ENABLED = "io.netty.jfr.enabled";

    /** Netty only puts it into the ids of its channels. Without it, Netty warns if no network has a hardware address. */
    private static final String MACHINE_ID = "io.netty.machineId";

    private static final boolean IS_BUNDLED = JFR_ENABLED.startsWith(BundledNetty.class.getPackageName());

    private BundledNetty() {}

    /** Call it before Netty is loaded, which would add a permanent listener to Java's Flight Recorder. */
    static void configure() {
        if (IS_BUNDLED) {
            System.getProperties().putIfAbsent(JFR_ENABLED, "false");
            System.getProperties().putIfAbsent(MACHINE_ID, "00:00:00:00:00:01");
        }
    }

    /** Removes what Netty has stored in the current thread, which may outlive the application. */
    static void releaseThread() {
        if (IS_BUNDLED) {
            FastThreadLocal.removeAll();
        }
    }
}
