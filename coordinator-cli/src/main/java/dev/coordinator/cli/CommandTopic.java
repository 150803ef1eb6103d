package dev.coordinator.cli;

import com.google.common.collect.ImmutableList;
import java.util.List;

/** The tasks by which {@code coordctl --help} groups its commands, the daily ones first. */
enum CommandTopic {
    LOOK(
            "See what happens",
            "status",
            "doctor",
            "pools",
            "pool",
            "instances",
            "history",
            "explain",
            "jobs",
            "watch",
            "top"),
    MOVE("Move a primary", "switchover", "failover", "call-off", "drain", "rebalance", "site"),
    CONTROL(
            "Control pools and instances",
            "pause",
            "resume",
            "cordon",
            "uncordon",
            "evict",
            "checkpoint",
            "apply",
            "export"),
    HOST("Run work on one host at a time", "install", "uninstall", "force-start", "run", "cron", "agent"),
    CLUSTER("Set up and maintain the cluster", "setup", "cluster", "backup", "debug"),
    TOOL("About coordctl", "help", "version", "completion"),
    TRIAL("Trials and scripts", "join", "check-in", "leave", "bench"),
    BY_HAND("Set up a cluster without 'coordctl setup'", "certs", "token");

    private final String heading;
    private final ImmutableList<String> commands;

    CommandTopic(String heading, String... commands) {
        this.heading = heading;
        this.commands = ImmutableList.copyOf(commands);
    }

    String heading() {
        return heading;
    }

    List<String> commands() {
        return commands;
    }
}
