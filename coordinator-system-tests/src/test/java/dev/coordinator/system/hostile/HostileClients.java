package dev.coordinator.system.hostile;

import java.util.List;

/** All hostile clients. */
public final class HostileClients {

    /** In the order of the ports that they use; those of the raft port last. */
    public static final List<HostileClient> ALL = List.of(
            new RapidReset(),
            new PingFlood(),
            new SettingsFlood(),
            new EndlessHeaders(),
            new HeaderBomb(),
            new HugeMessage(),
            new UnfinishedMessages(),
            new UnreadResponses(),
            new SlowRequests(),
            new UnfinishedBodies(),
            new UnreadPages(),
            new DeepNesting(),
            new SilentConnections(),
            new RandomBytes(),
            new UnfinishedHandshakes());

    private HostileClients() {}
}
