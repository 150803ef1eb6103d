package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;

/**
 * JRaft's thread that looks for waiting reads by index. This server makes none, but the thread would wake thirteen
 * times a second: its period is the election jitter. JRaft has no option for it, so this reads two private fields.
 */
final class ReadIndexScanner {

    private ReadIndexScanner() {}

    /** To be called after {@link Node#init}. */
    static void stop(Node node) {
        Object reads = field(NodeImpl.class, "readOnlyService", node);
        ((ExecutorService) field(ReadOnlyServiceImpl.class, "scheduledExecutorService", reads)).shutdown();
    }

    private static Object field(Class<?> type, String name, Object owner) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("this version of JRaft has no field " + name, changed);
        }
    }
}
