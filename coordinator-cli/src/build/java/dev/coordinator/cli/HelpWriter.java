package dev.coordinator.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Build tool that writes the resource of {@link StoredHelp}. */
final class HelpWriter {

    private HelpWriter() {}

    /** Argument: the folder of the compiled classes. */
    public static void main(String[] arguments) throws IOException {
        StringBuilder texts = new StringBuilder();
        append(new Coordctl(ProcessEnvironment.current()).fullCommandLine(), texts);
        Files.writeString(Path.of(arguments[0], "dev/coordinator/cli", StoredHelp.RESOURCE), texts);
    }

    private static void append(CommandLine command, StringBuilder texts) {
        List<String> words = List.of(command.getCommandSpec().qualifiedName().split(" "));
        texts.append(StoredHelp.heading(words.subList(1, words.size())))
                .append(command.getUsageMessage(Ansi.ON).replace(System.lineSeparator(), "\n"));
        command.getSubcommands().values().forEach(below -> append(below, texts));
    }
}
