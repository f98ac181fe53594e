package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.cli.InProcessCli.call;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.cli.InProcessCli.Result;
import org.estafette.cli.process.ExitStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The command line with the commands of all modules, which only this module's tests can see. */
final class AllCommandsTest {
  @Test
  void shouldShowAnExampleInTheHelpOfEveryCommand() {
    Map<String, CommandLine> commands = Main.commandLine().getSubcommands();
    assertThat(commands).isNotEmpty();
    commands.forEach((name, command) -> {
      Result help = call(name, "--help");
      assertThat(help.status()).isZero();
      assertThat(help.out()).as(name).contains("Example").contains("estafette " + name);
    });
  }

  @Test
  void providedCommandsShouldStandWhereTheyAskTo() {
    assertThat(Main.commandLine().getSubcommands().keySet())
        .containsSequence("simulate", "reproduce", "topology", "fault", "soak", "history");
  }

  @Test
  void everyCommandShouldBeListedOnceUnderATask() {
    Map<String, List<String>> groups = groups(call("--help").out(), "  ([a-z]+) .*");

    assertThat(groups.keySet()).first().asString().startsWith("Fine-tune");
    assertThat(groups.values().iterator().next()).startsWith("train");
    assertThat(groups.values().stream().flatMap(List::stream))
        .containsExactlyInAnyOrderElementsOf(Main.commandLine().getHelp().subcommands().keySet());
    assertThat(groups.get("Study methods and faults")).contains("reproduce", "soak");
  }

  @ParameterizedTest
  @CsvSource({"train, Model and data", "simulate, Model and data", "sweep, Search"})
  void everyOptionOfARunShouldBeListedOnceUnderATask(String command, String first) {
    Map<String, List<String>> groups =
        groups(call(command, "--help").out(), "  (?:-., |    )(--[a-z-]+).*");

    assertThat(groups.keySet())
        .as("add the option to a group of GroupedHelp")
        .startsWith(first)
        .doesNotContain(GroupedHelp.UNGROUPED);
    assertThat(groups.values().stream().flatMap(List::stream))
        .containsExactlyInAnyOrderElementsOf(
            Main.commandLine().getSubcommands().get(command).getCommandSpec().options().stream()
                .map(OptionSpec::longestName)
                .toList());
  }

  /** The entries below each heading of a help text, up to its examples. */
  private static Map<String, List<String>> groups(String help, String entry) {
    Map<String, List<String>> groups = new LinkedHashMap<>();
    List<String> group = new ArrayList<>();
    for (String line : help.lines().takeWhile(line -> !line.equals("Examples:")).toList()) {
      Matcher name = Pattern.compile(entry).matcher(line);
      if (line.matches("[A-Z].*:")) {
        group = groups.computeIfAbsent(line.replace(":", ""), _ -> new ArrayList<>());
      } else if (name.matches()) {
        group.add(name.group(1));
      }
    }
    return groups;
  }

  @Test
  void aBuiltInCommandShouldLookForNoOthers(@TempDir Path classes) throws Exception {
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    Files.writeString(services.resolve(CommandProvider.class.getName()), "org.example.Missing\n");
    assertThat(call(classes, "runs", "--help").status()).isZero();
    assertThatThrownBy(() -> call(classes, "soak", "--help"))
        .isInstanceOf(ServiceConfigurationError.class);
  }

  @Test
  void soakShouldCheckAtLeastOneRun() {
    Result none = call("soak", "--runs", "0");
    assertThat(none.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(none.err()).contains("--runs 0 (expected >= 1)");
  }
}
