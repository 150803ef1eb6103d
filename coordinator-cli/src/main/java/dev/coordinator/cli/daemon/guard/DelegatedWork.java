package dev.coordinator.cli.daemon.guard;

import java.util.Optional;
import java.util.regex.Pattern;

/** Search of a command for programs that only ask another daemon to do the work. No guard can stop that work. */
public final class DelegatedWork {

    /** Where the name of a program stands: at the start, after an operator or {@code -c}, or after a wrapper and its arguments. */
    private static final String BEFORE_PROGRAM = "(?:^|[;&|(`\\n]|\\s-[a-z]{0,3}c\\s++['\"]?"
            + "|\\b(?:sudo|runuser|exec|env|nice|ionice|nohup|setsid|timeout|flock|chronic|then|else|do)\\s(?:[^;&|'\"]{0,200}?\\s)??)"
            + "\\s*+(?:\\w++=\\S*+\\s++){0,8}(?:/(?:[\\w.-]++/){0,8})?";

    private static final String STARTS_WORK = "(?=\\s(?:[^;&|]{0,200}?\\s)?(?:run|exec|start|restart|up)\\b)";

    private static final Pattern DELEGATION = Pattern.compile(BEFORE_PROGRAM
            + "((?:docker|docker-compose|podman|nerdctl|kubectl|systemctl|service|supervisorctl|pm2)" + STARTS_WORK
            + "|(?:ssh|systemd-run|at|batch|tmux)(?=\\s|$))");

    private DelegatedWork() {}

    /** Returns a warning, as a sentence without its full stop; empty if the command names no such program. */
    public static Optional<String> warningFor(String command) {
        return DELEGATION
                .matcher(command)
                .results()
                .findFirst()
                .map(match -> match.group(1) + " lets another process do the work. That work is not stopped with the"
                        + " lease, so it can run on two hosts at once" + remedyFor(match.group(1)));
    }

    private static String remedyFor(String program) {
        return switch (program) {
            case "systemctl", "service" -> ". For a service, use: coordctl install FILE --unit UNIT";
            case "docker", "docker-compose", "podman" ->
                ". For a container, use: coordctl install FILE --container NAME";
            default -> "";
        };
    }
}
