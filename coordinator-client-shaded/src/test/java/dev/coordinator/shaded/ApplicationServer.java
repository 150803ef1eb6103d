package dev.coordinator.shaded;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;

/** Server that deploys {@link Application} once, and prints whether it is collected afterwards: {@code JAR ARGUMENT…}. */
final class ApplicationServer {

    private static final ReferenceQueue<ClassLoader> COLLECTED = new ReferenceQueue<>();

    private ApplicationServer() {}

    public static void main(String[] arguments) throws Exception {
        WeakReference<ClassLoader> loader = deploy(arguments);
        for (int attempt = 0; attempt < 50 && !loader.refersTo(null); attempt++) {
            System.gc();
            COLLECTED.remove(500);
        }
        System.out.println(loader.refersTo(null) ? "collected" : "still loaded");
    }

    private static WeakReference<ClassLoader> deploy(String[] arguments) throws Exception {
        URL[] classPath = {
            Path.of(arguments[0]).toUri().toURL(),
            ApplicationServer.class.getProtectionDomain().getCodeSource().getLocation()
        };
        ClassLoader loader = new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader());
        Method main = loader.loadClass(Application.class.getName()).getMethod("main", String[].class);
        main.setAccessible(true);
        main.invoke(null, (Object) Arrays.copyOfRange(arguments, 1, arguments.length));
        return new WeakReference<>(loader, COLLECTED);
    }
}
