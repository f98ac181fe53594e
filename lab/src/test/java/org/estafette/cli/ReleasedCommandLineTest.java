package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.training.config.Releases;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Range;

/** Scripts that call commands of any release keep working. */
final class ReleasedCommandLineTest {
  static List<Path> options() throws IOException {
    return Releases.files("command-line.list");
  }

  /** The commands shown in the first release's documentation and help. */
  @Test
  void commandsShouldBeUnderstood() throws IOException {
    List<String> refused = new ArrayList<>();
    CommandLine main = Main.commandLine();
    for (String line : Files.readAllLines(Releases.FOLDER.resolve("d8cf15c/commands.list"))) {
      List<String> words = new ArrayList<>();
      Matcher m = Pattern.compile("\"([^\"]*)\"|(\\S+)").matcher(line);
      while (m.find()) {
        words.add(m.group(1) != null ? m.group(1) : m.group(2));
      }
      try {
        main.parseArgs(words.toArray(String[]::new));
      } catch (CommandLine.ParameterException e) {
        refused.add("estafette " + line + ": " + e.getMessage());
      }
    }
    assertThat(refused).isEmpty();
  }

  /** Each line is a command, an option or "…" for positional parameters, and how many values. */
  @ParameterizedTest
  @MethodSource("options")
  void everyOptionShouldTakeAsManyValuesAsItDid(Path list) throws IOException {
    List<String> missing = new ArrayList<>();
    CommandLine main = Main.commandLine();
    for (String line : Files.readAllLines(list)) {
      List<String> words = new ArrayList<>(Arrays.asList(line.split(" ")));
      Range values = Range.valueOf(words.removeLast());
      String option = words.removeLast();
      CommandLine command = main;
      for (String word : words) {
        command = command == null ? null : command.getSubcommands().get(word);
      }
      if (command == null || !takes(command, option, values)) {
        missing.add("estafette " + line);
      }
    }
    assertThat(missing).as("keep the former name next to the new one").isEmpty();
  }

  private static boolean takes(CommandLine command, String option, Range values) {
    CommandLine.Model.CommandSpec spec = command.getCommandSpec();
    List<? extends CommandLine.Model.ArgSpec> named =
        option.equals("…")
            ? spec.positionalParameters()
            : spec.findOption(option) == null ? List.of() : List.of(spec.findOption(option));
    return named.stream()
        .anyMatch(a -> a.arity().min() <= values.min() && a.arity().max() >= values.max());
  }
}
