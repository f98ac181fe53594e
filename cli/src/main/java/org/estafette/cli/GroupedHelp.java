package org.estafette.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.train.TrainingOptions;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists commands and options by task in {@code --help}. It changes nothing about parsing. */
final class GroupedHelp {
  /** Heads the options that nobody has put into a group. */
  static final String UNGROUPED = "Other options";

  /** The options of the commands that start a run. Each command has only some of them. */
  private static final List<HelpGroup<String>> OPTIONS =
      List.of(
          group("Search", "--range --trials --time --metric --real"),
          group(
              "Model and data",
              "--model --data --from-scratch --lora --rank --lr --batch --context --epochs"),
          group("Rewards", "--reward --reward-weights --group --temperature"),
          group("The run", "--out --resume --tokens --seed --set --dry-run --explain"),
          group(
              "Data and loss",
              "--validation --fields --chat-template --skip-bad-records --tokenizer --loss"
                  + " --score --answer-tokens"),
          group(
              "More machines",
              "--job --route --machines --invite --members --host --port --nodes-only --keys --open"
                  + " --join"),
          group(
              "Workers and devices",
              "--engine --device --workers --threads --processes --standby --faults"),
          group("Large and stored models", "--base-format --base --init"));

  private static final HelpGroup<String> OUTPUT =
      group("Output", "--verbose --plain --json --help --version");

  private static final int NAME_COLUMNS = 14;

  private GroupedHelp() {}

  private static HelpGroup<String> group(String heading, String options) {
    return new HelpGroup<>(heading, List.of(options.split(" ", -1)));
  }

  /**
   * Groups the subcommands, which must have been added in the order of the groups. One that is in
   * no group stays with the command that it follows.
   */
  static void commands(CommandLine main, List<HelpGroup<Class<?>>> groups) {
    main.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
    main.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, help -> commandList(help, groups));
  }

  private static String commandList(Help help, List<HelpGroup<Class<?>>> groups) {
    Map<String, String> headings = new HashMap<>();
    for (HelpGroup<Class<?>> group : groups) {
      headings.put(group.members().getFirst().getAnnotation(Command.class).name(), group.heading());
    }
    int width = help.commandSpec().usageMessage().width();
    StringBuilder list = new StringBuilder();
    help.subcommands()
        .forEach((name, command) -> {
          if (headings.containsKey(name)) {
            list.append(help.createHeading("%n" + headings.get(name) + ":%n"));
          }
          TextTable row =
              TextTable.forColumns(
                  help.colorScheme(),
                  new Column(NAME_COLUMNS, 2, Column.Overflow.SPAN),
                  new Column(width - NAME_COLUMNS, 0, Column.Overflow.WRAP));
          row.addRowValues(
              command.commandNamesText(", "),
              help.colorScheme().text(command.commandSpec().usageMessage().description()[0]));
          list.append(row);
        });
    return list.toString();
  }

  /** Adds the examples of extensions, and groups the options of a command that starts a run. */
  static void options(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    List<String> footer = new ArrayList<>(List.of(spec.usageMessage().footer()));
    ProvidedOptions.of(spec).forEach(provider -> footer.addAll(provider.examples(spec.name())));
    spec.usageMessage().footer(footer.toArray(String[]::new));
    if (spec.mixins().values().stream().anyMatch(m -> m.userObject() instanceof TrainingOptions)) {
      spec.usageMessage().abbreviateSynopsis(true);
      command.getHelpSectionMap().put(SECTION_KEY_OPTION_LIST, GroupedHelp::optionList);
    }
  }

  private static String optionList(Help help) {
    CommandSpec spec = help.commandSpec();
    List<OptionSpec> rest = new ArrayList<>(spec.options());
    StringBuilder list = new StringBuilder();
    groups(spec)
        .forEach((heading, names) -> {
          List<OptionSpec> options =
              names.stream().map(spec::findOption).filter(Objects::nonNull).toList();
          rest.removeAll(options);
          list.append(section(help, heading, options));
        });
    return list.append(section(help, UNGROUPED, rest)).toString();
  }

  /** The names of the options under each heading, with those of extensions. */
  private static Map<String, List<String>> groups(CommandSpec spec) {
    Map<String, List<String>> groups = new LinkedHashMap<>();
    OPTIONS.forEach(group -> groups.put(group.heading(), new ArrayList<>(group.members())));
    for (OptionProvider provider : ProvidedOptions.of(spec)) {
      List<String> names = groups.computeIfAbsent(provider.heading(), _ -> new ArrayList<>());
      CommandSpec.forAnnotatedObject(provider).options().forEach(o -> names.add(o.longestName()));
    }
    groups.remove("");
    groups.put(OUTPUT.heading(), OUTPUT.members());
    return groups;
  }

  private static String section(Help help, String heading, List<OptionSpec> options) {
    if (options.isEmpty()) {
      return "";
    }
    Help.Layout layout = help.createDefaultLayout();
    layout.addOptions(options, help.parameterLabelRenderer());
    return help.createHeading("%n" + heading + ":%n") + layout;
  }
}
