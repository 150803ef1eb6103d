package dev.coordinator.system.breadth;

import static dev.coordinator.system.breadth.BreadthTable.count;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The steps of an installation that need no systemd: the files of a cluster, the installation of a node into a folder,
 * and the check of a group's options. Even a dry run of {@code coordctl install} needs systemd.
 */
record InstallTimes(BreadthTable table, DrawnInputs inputs) {

    private static final int ROUNDS = 2;

    void measure(Path folder) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            measure(Files.createDirectory(folder.resolve("small-" + round)), 1, 1);
            measure(Files.createDirectory(folder.resolve("large-" + round)), 200, 64);
        }
    }

    private void measure(Path folder, int applications, int units) throws Exception {
        TimedCommands commands = new TimedCommands(folder, Map.of());
        Path files = folder.resolve("prod");
        String size = "3 nodes, " + count(applications, "application");
        List<String> names =
                inputs.words(applications).stream().map(word -> "app-" + word).toList();

        List<String> setup = new ArrayList<>(
                List.of("setup", files.toString(), "--node=127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420"));
        names.forEach(name -> setup.add("--app=" + name));
        commands.run(table.row("setup", "coordctl", size), "coordctl", setup);
        assertThat(names).allMatch(name -> Files.exists(files.resolve(name + ".connection")));

        Path configuration = folder.resolve("n1/coordinator.yaml");
        commands.run(
                table.row("install into a folder", "coordinator-server", size),
                "coordinator-server",
                List.of(
                        "install",
                        files.resolve("n1.node").toString(),
                        "--config=" + configuration,
                        "--data=" + folder.resolve("n1/data")));
        assertThat(configuration).isNotEmptyFile();

        List<String> check = new ArrayList<>(
                List.of("install", files.resolve(names.get(0) + ".connection").toString(), "--check-options"));
        inputs.words(units).forEach(unit -> check.add("--unit=" + unit));
        commands.run(table.row("install --check-options", "coordctl", count(units, "unit")), "coordctl", check);
    }
}
