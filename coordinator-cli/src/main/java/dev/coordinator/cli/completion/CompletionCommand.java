package dev.coordinator.cli.completion;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "completion",
        description = {
            "Print a completion script for a shell.",
            "It completes commands, options, pools and instances. At each Tab it runs coordctl, which "
                    + "queries the cluster for names, for at most half a second.",
        },
        footer = {
            "",
            "  source <(coordctl completion bash)               (in ~/.bashrc)",
            "  source <(coordctl completion zsh)                (in ~/.zshrc, after compinit)",
            "  coordctl completion fish > ~/.config/fish/completions/coordctl.fish",
        })
public final class CompletionCommand extends CliCommand {

    @Parameters(paramLabel = "SHELL", description = "The shell: ${COMPLETION-CANDIDATES}.")
    private Shell shell = Shell.bash;

    @Override
    public Integer call() {
        try (InputStream script = CompletionCommand.class.getResourceAsStream("coordctl." + shell)) {
            byte[] bytes =
                    Objects.requireNonNull(script, "the script is missing").readAllBytes();
            new String(bytes, StandardCharsets.UTF_8).lines().forEach(context::print);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ExitStatus.OK.code();
    }

    /** Supported shells; each has a script with its name. */
    enum Shell {
        bash,
        zsh,
        fish
    }
}
