package dev.coordinator.cli.daemon.service;

/**
 * What systemd or the engine says about a member.
 *
 * @param hasEnded whether it doesn't run, and won't be restarted
 * @param isReady whether it has completed its start, and still runs
 * @param restarts counts the automatic restarts
 * @param detail how it has ended, for people
 */
public record ServiceState(boolean hasEnded, boolean isReady, int restarts, String detail) {}
