package dev.coordinator.server.api.text;

import dev.coordinator.v1.Finding;

/** Kinds of the findings of a pool, the most urgent first. Users' scripts know the names of the checks. */
enum PoolCheck {
    NO_PRIMARY(1, "primary", "no primary"),
    NO_INSTANCE_CAN_START(1, "start-impossible", "no instance can start"),
    KEEPS_FAILING(1, "keeps-failing", "keeps failing"),
    HOSTS_STOPPED(1, "hosts-stopped", "no host runs"),
    DUAL_CLAIM(2, "dual-claim", "dual claim"),
    MIXED_WORK(2, "mixed-work", "two kinds of work"),
    DUPLICATE_ID(3, "duplicate-id", "duplicate id"),
    PROCESS_SURVIVES(3, "process-survives", "process survives"),
    RAN_ON_STANDBY(3, "ran-on-standby", "ran on a standby"),
    OUTSIDE_GATE(3, "outside-gate", "outside the gate"),
    PART_DOWN(3, "part-down", "part down"),
    PART_FAILING(3, "part-failing", "part keeps failing"),
    GRANTS_NOTHING(4, "primary", "no grants"),
    PRIMARY_AWAITED(5, "primary", "waiting for primary"),
    BOOTSTRAPPING(6, "primary", "bootstrapping"),
    RENEWAL_OVERDUE(7, "renewal", "renewal overdue"),
    START_FAILED(7, "start-failed", "start failed"),
    START_REFUSED(7, "start-refused", "start refused"),
    UNDECLARED(7, "undeclared", "undeclared risk"),
    MEMBERS_DIFFER(7, "members-differ", "members differ"),
    CRONTAB_UNREADABLE(7, "crontab-unreadable", "crontab unreadable"),
    CRONTAB_REJECTED(7, "crontab-rejected", "crontab line rejected"),
    JOB_OVERDUE(7, "job-overdue", "job overdue"),
    JOB_NOT_RUN(7, "job-not-run", "job not run"),
    JOB_INTERRUPTED(7, "job-interrupted", "job interrupted"),
    JOB_FAILED(7, "job-failed", "job failed"),
    JOB_FAILED_EARLIER(7, "job-failed", "job failed earlier"),
    STANDBY_LOST(8, "standby-lost", ""),
    NO_SUCCESSOR(8, "successor", "no successor"),
    START_DOUBTED(8, "start-doubted", "start in doubt"),
    TERM_FAILED(8, "term-failed", "last term failed"),
    GAVE_WAY(8, "gave-way", "gave way"),
    HOOK_FAILED(9, "hook-failed", "hook failed"),
    MANY_INSTANCES(9, "seats", "too many instances"),
    DRAINING(10, "drain", "draining"),
    GROUP_STARTING(10, "group-starting", "starting"),
    FAILBACK_WAITS(10, "failback-waits", "failback waits"),
    PAUSED(11, "pause", "paused"),
    FLAPPING(12, "flapping", "flapping"),
    SWITCHOVER_SCHEDULED(13, "schedule", "switchover scheduled"),
    CORDONED(14, "cordon", ""),
    SETTINGS(15, "settings", ""),
    JOB_PAUSE_IGNORED(19, "job-pause-ignored", "job ignores pause"),
    JOB_MISSED(22, "job-missed", "job missed"),
    JOB_UNREADABLE(23, "job-record", "job unreadable"),
    JOB_DIFFERS(24, "job-differs", "job differs"),
    IMAGES_DIFFER(24, "images-differ", "images differ"),
    DAEMON_STAYS(25, "daemon-stays", "daemon stays"),
    GUARD_STAND_IN(26, "guard-stand-in", "no native guard"),
    /** Above 100, so lists show it after the pools without findings. */
    IDLE(101, "idle", "idle");

    private final int rank;
    private final String check;
    private final String title;

    PoolCheck(int rank, String check, String title) {
        this.rank = rank;
        this.check = check;
        this.title = title;
    }

    String title() {
        return title;
    }

    Finding.Builder newFinding() {
        return Finding.newBuilder().setCheck(check).setTitle(title).setRank(rank);
    }
}
