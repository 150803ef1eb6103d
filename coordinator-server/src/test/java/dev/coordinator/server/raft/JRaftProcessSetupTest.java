package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.storage.io.LocalDirReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.Message;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

final class JRaftProcessSetupTest {

    /** JRaft reads its properties once, and another test may have loaded it already. So this loads it again. */
    @Test
    void aPieceOfASnapshotIsReadWithLittleGarbage(@TempDir Path folder) throws Exception {
        int piece = 512 << 10;
        Files.write(folder.resolve("state"), new byte[2 * piece]);
        JRaftProcessSetup.setSystemProperties();
        URL[] jars = Stream.of(LocalDirReader.class, Logger.class, Message.class, MetricRegistry.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);

        try (URLClassLoader jraft = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            Class<?> collector = jraft.loadClass(ByteBufferCollector.class.getName());
            Class<?> reader = jraft.loadClass(LocalDirReader.class.getName());
            Object buffer = collector.getMethod("allocate").invoke(null);
            Object files = reader.getConstructor(String.class).newInstance(folder.toString());
            Method read = reader.getMethod("readFile", collector, String.class, long.class, long.class);
            ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
            long before = threads.getCurrentThreadAllocatedBytes();

            assertThat(read.invoke(files, buffer, "state", 0L, (long) piece)).isEqualTo(piece);

            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10L * piece);
        }
    }
}
