package dev.coordinator.cli.certs;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.OutputTarget;
import dev.coordinator.command.UsageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Command that creates a token, or prints the hash of an existing one. */
@Command(
        name = "token",
        description = {
            "Create an access token and its hash.",
            "The hash belongs in the nodes' access file (api.access); the caller needs the token, which "
                    + "has 256 random bits. The command works offline.",
        },
        footer = {
            "",
            "  coordctl token --out ops.token",
            "  coordctl token --of ops.token",
            "  coordctl pools --token-file ops.token"
        })
public final class TokenCommand extends CliCommand {

    @Option(
            names = "--out",
            paramLabel = "FILE",
            order = 1,
            description = "Write the token to this new file, readable by its owner only, instead of printing it."
                    + " With -, only the token goes to standard output.")
    @Nullable
    private Path out;

    @Option(
            names = "--of",
            paramLabel = "FILE",
            order = 2,
            description = "Print the hash of the token in this file, instead of creating a token.")
    @Nullable
    private Path existing;

    @Override
    public Integer call() {
        Path file = existing;
        if (file != null) {
            if (out != null) {
                throw new UsageException("--of and --out can't be used together.");
            }
            printHash("", AccessTokens.hash(read(file)));
            return ExitStatus.OK.code();
        }
        String token = AccessTokens.create();
        if (out == null) {
            printHash(token, AccessTokens.hash(token));
            return ExitStatus.OK.code();
        }
        return write(out, token);
    }

    private int write(Path path, String token) {
        OutputTarget file = new OutputTarget(context, path);
        try {
            file.create((token + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (FileAlreadyExistsException exists) {
            context.printError(file + " already exists. Nothing was changed.");
            return ExitStatus.FAILED.code();
        } catch (IOException failed) {
            context.printError(file + " could not be written: " + failed.getMessage() + ".");
            return ExitStatus.FAILED.code();
        }
        file.report(() -> printHash("", AccessTokens.hash(token)));
        return ExitStatus.OK.code();
    }

    private static String read(Path file) {
        try {
            return CommandContext.tokenIn(file).get();
        } catch (IllegalArgumentException invalid) {
            throw new UsageException("--of: " + file + ": " + invalid.getMessage() + ".");
        } catch (UncheckedIOException unread) {
            throw new UsageException("--of: " + unread.getMessage() + ".");
        }
    }

    private void printHash(String token, String hash) {
        if (context.json()) {
            String shown = token.isEmpty() ? "" : "\"token\": \"" + token + "\", ";
            context.print("{" + shown + "\"hash\": \"" + hash + "\"}");
            return;
        }
        if (!token.isEmpty()) {
            context.print("token: " + token);
        }
        context.print("- hash: " + hash);
    }
}
