package dev.coordinator.common.launch;

import dev.coordinator.time.Time;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.URL;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.Callable;
import javax.crypto.Cipher;

/**
 * Background task that loads what Java would otherwise read from its own folder or from the jars at first use. That can be
 * months after the start, when an update has replaced or removed these files. What is loaded or open stays usable.
 */
public final class Preloader {

    /** Most commands have ended by then, and other processes have finished their start. */
    private static final Duration DELAY = Duration.ofSeconds(2);

    private Preloader() {}

    /**
     * Starts the task.
     *
     * @param ofProgram loads what only this program needs
     */
    public static void start(Time time, List<Callable<?>> ofProgram) {
        Thread.ofPlatform().daemon().name("preloader").start(() -> loadAll(time, ofProgram));
    }

    private static void loadAll(Time time, List<Callable<?>> ofProgram) {
        try {
            time.sleep(DELAY);
        } catch (InterruptedException stopping) {
            return;
        }
        List<Callable<?>> ofAll = List.of(
                Preloader::openJars,
                Preloader::loadCryptoPolicy,
                ZoneId::getAvailableZoneIds,
                TimeZone::getDefault,
                ProxySelector::getDefault);
        ofAll.forEach(Preloader::load);
        ofProgram.forEach(Preloader::load);
    }

    private static void load(Callable<?> part) {
        try {
            var _ = part.call();
        } catch (Exception | LinkageError unavailable) {
            // The program may never need this part. If it does, it reports the failure then.
        }
    }

    /** Java opens each jar twice, for classes and for resources, and then keeps it open. */
    private static List<URL> openJars() throws IOException {
        List<URL> manifests = Collections.list(ClassLoader.getSystemResources("META-INF/MANIFEST.MF"));
        for (URL manifest : manifests) {
            manifest.openStream().close();
        }
        return manifests;
    }

    private static int loadCryptoPolicy() throws GeneralSecurityException {
        return Cipher.getMaxAllowedKeyLength("AES");
    }
}
