package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;

/**
 * Writes conf/help.txt from the commands' own descriptions: {@code dev/docs}. The launcher prints
 * {@code --help} from there, so that nobody waits for a build or for Java.
 */
final class HelpTexts {
  private HelpTexts() {}

  /** Argument: the file to write. */
  public static void main(String[] args) throws IOException {
    Files.writeString(Path.of(args[0]), all());
  }

  static String all() {
    StringBuilder out = new StringBuilder();
    add(out, Main.commandLine());
    return out.toString();
  }

  private static void add(StringBuilder out, CommandLine command) {
    if (command.getCommandSpec().usageMessage().hidden()) {
      return;
    }
    command.setUsageHelpAutoWidth(false);
    out.append("# ").append(command.getCommandSpec().qualifiedName()).append('\n');
    out.append(command.getUsageMessage(CommandLine.Help.Ansi.OFF).stripTrailing()).append('\n');
    command.getSubcommands().values().stream().distinct().forEach(c -> add(out, c));
  }
}
