package dev.coordinator.cli.join;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.command.CancellationSignal;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.MemberOptions;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "join",
        description = {
            "Join a pool as an instance until Ctrl-C, and print every change of its role.",
            "For tests and demonstrations: it doesn't run anything when it is the primary. To run a program on the",
            "primary, use 'coordctl run'. Applications use the client library.",
        },
        footer = {
            "",
            "  coordctl join orders app-2 --priority 10 --label zone=a",
            "",
            "Ctrl-C or SIGTERM leaves the pool. If the instance is the primary, its lease ends at",
            "once and another instance takes over.",
            "",
            "Exit status: 13 if another process joined as the same instance.",
        })
public final class JoinPoolCommand extends CliCommand {

    /** Slightly longer than the client library needs to leave, or to give up. */
    private static final Duration MAX_SHUTDOWN_TIME = Duration.ofSeconds(4);

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    @Parameters(index = "0", paramLabel = "POOL", description = "The pool; created by its first check-in.")
    private String pool = "";

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "Instance id; must be unique in the pool.")
    private String instance = "";

    @Mixin
    private final MemberOptions options = new MemberOptions();

    @Override
    public Integer call() {
        Member member = options.member(pool, instance);
        context.validateOutputFormat();
        CancellationSignal shutdown = new CancellationSignal(context.time());
        context.onInterrupt(shutdown::cancel, MAX_SHUTDOWN_TIME);
        Consumer<MembershipEvent> printer = event -> {
            if (!print(member, event)) {
                shutdown.cancel(); // The output is closed.
            }
        };
        MembershipEventTracker tracker = new MembershipEventTracker(instance, printer);
        CoordinatorBuilder builder = context.membershipClientBuilder().closeTimeout(LEAVE_TIMEOUT);
        printer.accept(MembershipEvent.joining(member));
        try (Coordinator coordinator = builder.connect()) {
            follow(coordinator.join(member, tracker), tracker, shutdown);
        }
        if (tracker.isSuperseded()) {
            return ExitStatus.SUPERSEDED.code();
        }
        printer.accept(MembershipEvent.left());
        return ExitStatus.OK.code();
    }

    private boolean print(Member member, MembershipEvent event) {
        ZonedDateTime now = context.time().instant().atZone(context.zone());
        return context.printEvent(
                () -> event.json(member, now.toInstant()),
                () -> context.print(String.join("\n", event.lines(now, context.layout()))));
    }

    private void follow(Membership membership, MembershipEventTracker tracker, CancellationSignal shutdown) {
        long noteAt = context.time().nanoTime() + context.timeout().toNanos();
        boolean noted = false;
        while (!tracker.isSuperseded() && shutdown.sleep(POLL_INTERVAL)) {
            if (tracker.rejection().isPresent()) {
                throw MemberOptions.rejection(tracker.rejection().orElseThrow());
            }
            tracker.observe(membership.status());
            if (membership.status().role() == MemberRole.CLOSED) {
                throw new IllegalStateException("the client library closed the membership");
            }
            if (!noted && !tracker.hasEverResponded() && context.time().nanoTime() - noteAt >= 0) {
                noted = true;
                MemberOptions.printNoResponseHint(context);
            }
        }
    }
}
