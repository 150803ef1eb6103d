package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.Platform;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.alipay.sofa.jraft.util.SignalHelper;
import com.alipay.sofa.jraft.util.ThreadPoolMetricRegistry;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.codahale.metrics.NoopMetricRegistry;
import com.codahale.metrics.Timer;
import com.google.common.reflect.Reflection;
import dev.coordinator.server.raft.RaftNode.RaftStartException;
import java.nio.file.Path;
import java.security.Security;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Process-wide setup for JRaft and protobuf, done before the first of their classes loads.
 *
 * <p>Properties given on the command line take precedence. The launch script sets the same properties; they are
 * repeated here so that they apply however a node is started.
 */
public final class JRaftProcessSetup {

    private static final Logger LOG = LoggerFactory.getLogger(JRaftProcessSetup.class);

    private static final String LARGE_POOL = "1000";
    private static final int GROUP_THREADS = 8;
    private static final List<String> TIMED_POOLS = List.of(
            "threadPool.JRAFT_RPC_CLOSURE_EXECUTOR",
            "scheduledThreadPool.JRaft-Node-ScheduleThreadPool",
            "scheduledThreadPool.JRaft-Global-ElectionTimer",
            "scheduledThreadPool.JRaft-Global-StepDownTimer");

    private static final Set<String> GROUPS = new HashSet<>();
    private static boolean prepared;
    private static boolean storagePrepared;

    private JRaftProcessSetup() {}

    public static synchronized void prepare(String group) {
        if (!prepared) {
            setSystemProperties();
            requireOwnRpcFactory();
            stopTimingTasks();
            ignoreDumpSignal();
            prepared = true;
        }
        if (GROUPS.add(group)) {
            ThreadPoolsFactory.registerThreadPool(group, GroupPool.INSTANCE);
        }
    }

    /** Further setup for a process that opens a log in this data directory. */
    static synchronized void prepareStorage(Path data) throws RaftStartException {
        if (!storagePrepared) {
            NativeLibraries.load(data);
            RocksDbTuning.register();
            storagePrepared = true;
        }
    }

    /** Sufficient for a process that only sends requests to nodes. */
    static void setSystemProperties() {
        // JRaft's generated code predates protobuf 3.22; only authenticated peers reach its parsers.
        setUnlessGiven("com.google.protobuf.use_unsafe_pre22_gencode", "true");
        // These two pools can't be replaced and have no queue; a task that they reject stalls replication forever.
        setUnlessGiven("jraft.rpc.closure.threadpool.size.max", LARGE_POOL);
        setUnlessGiven("jraft.internal.closure.threadpool.size.max", LARGE_POOL);
        // JRaft enlarges the buffer for a piece of a snapshot in steps of this size, and copies it each time. With its
        // default of 1 KiB, a leader would make 256 bytes of garbage for each byte that it sends.
        setUnlessGiven("jraft.byte_buf.size", Integer.toString(64 << 10));
        // A peer with a new address is found within seconds.
        setSecurityUnlessGiven("networkaddress.cache.ttl", "5");
        setSecurityUnlessGiven("networkaddress.cache.negative.ttl", "1");
    }

    /** JRaft finds its RPC factory by a services file; with a badly merged JAR it would silently use its own. */
    private static void requireOwnRpcFactory() {
        Object transport = RpcFactoryHelper.rpcFactory();
        if (!(transport instanceof PeerRpcFactory)) {
            throw new IllegalStateException(
                    "the RPC factory of JRaft is " + transport.getClass().getName() + ", not "
                            + PeerRpcFactory.class.getName() + ": META-INF/services is incomplete");
        }
    }

    /** JRaft records the duration of each heartbeat and timer in a histogram, which nothing here reads. */
    private static void stopTimingTasks() {
        Timer none = new NoopMetricRegistry().timer("none");
        for (String name : TIMED_POOLS) {
            ThreadPoolMetricRegistry.metricRegistry().timer(name, () -> none);
        }
    }

    /** On USR2, JRaft would write three new files into the working directory. It registers for that when its node's class loads. */
    private static void ignoreDumpSignal() {
        if (!Platform.isWindows()) {
            Reflection.initialize(NodeImpl.class);
            SignalHelper.addSignal(
                    SignalHelper.SIG_USR2, List.of(name -> LOG.info("event=signal-ignored signal={}", name)));
        }
    }

    private static void setUnlessGiven(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    /** The JDK's security file sets the negative one, so only a value other than that default counts as given. */
    private static void setSecurityUnlessGiven(String property, String value) {
        String given = Security.getProperty(property);
        if (given == null || given.equals("10")) {
            Security.setProperty(property, value);
        }
    }

    /** Replaces a pool of JRaft that has no queue; shared by all groups of the process. */
    private static final class GroupPool {
        static final ThreadPoolExecutor INSTANCE = NonRejectingExecutors.withWarmThreads("raft-group", GROUP_THREADS);
    }
}
