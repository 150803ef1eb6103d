package dev.coordinator.host.guard;

import dev.coordinator.command.Risk;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Search of a command for programs that only ask another daemon to do the work. No guard can stop that work. */
public final class DelegatedWork {

    /** The value of {@code --accept}. */
    public static final String RISK = "delegated-work";

    /** Programs that never do the work themselves. */
    private static final Pattern CLIENT = Pattern.compile("(?:.*/)?((?:docker|podman)(?:-compose)?|systemctl)");

    /** Where the name of a program stands: at the start, after an operator or {@code -c}, or after a wrapper and its arguments. */
    private static final String BEFORE_PROGRAM = "(?:^|[;&|(`\\n]|\\s-[a-z]{0,3}c\\s++['\"]?"
            + "|\\b(?:sudo|runuser|exec|env|nice|ionice|nohup|setsid|timeout|flock|chronic|then|else|do)\\s(?:[^;&|'\"]{0,200}?\\s)??)"
            + "\\s*+(?:\\w++=\\S*+\\s++){0,8}(?:/(?:[\\w.-]++/){0,8})?";

    private static final String STARTS_WORK = "(?=\\s(?:[^;&|]{0,200}?\\s)?(?:run|exec|start|restart|up)\\b)";

    private static final Pattern DELEGATION = Pattern.compile(BEFORE_PROGRAM
            + "((?:docker|docker-compose|podman|nerdctl|kubectl|systemctl|service|supervisorctl|pm2)" + STARTS_WORK
            + "|(?:ssh|systemd-run|at|batch|tmux)(?=\\s|$))");

    private static final String FOR_A_SERVICE = "For a service, use: coordctl install FILE --unit UNIT";
    private static final String FOR_A_CONTAINER = "For a container, use: coordctl install FILE --container NAME";

    private DelegatedWork() {}

    /** Returns the risk if the program itself is such a client. That is a fact, while the search of a command is a guess. */
    public static Optional<Risk> riskOf(String program) {
        Matcher client = CLIENT.matcher(program);
        if (!client.matches()) {
            return Optional.empty();
        }
        String name = client.group(1);
        String remedy = name.equals("systemctl")
                ? FOR_A_SERVICE
                : FOR_A_CONTAINER + ". For a project, use: coordctl install FILE --compose FOLDER";
        return Optional.of(new Risk(RISK, harmOf(name), remedy));
    }

    /** Returns a warning, as a sentence without its full stop; empty if the command names no such program. */
    public static Optional<String> warningFor(String command) {
        return DELEGATION
                .matcher(command)
                .results()
                .findFirst()
                .map(match -> harmOf(match.group(1)) + remedyFor(match.group(1)));
    }

    private static String harmOf(String program) {
        return program + " lets another process do the work. That work is not stopped with the lease, so it can run on"
                + " two hosts at once";
    }

    private static String remedyFor(String program) {
        return switch (program) {
            case "systemctl", "service" -> ". " + FOR_A_SERVICE;
            case "docker", "docker-compose", "podman" -> ". " + FOR_A_CONTAINER;
            default -> "";
        };
    }
}
