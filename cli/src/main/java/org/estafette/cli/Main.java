package org.estafette.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.actor.session.SoftwareVersions;
import org.estafette.cli.data.DataCommand;
import org.estafette.cli.data.TokenizerCommand;
import org.estafette.cli.manage.ControlCommands;
import org.estafette.cli.manage.EventsCommand;
import org.estafette.cli.manage.FaultCommand;
import org.estafette.cli.manage.HistoryCommand;
import org.estafette.cli.manage.InviteCommand;
import org.estafette.cli.manage.KeysCommand;
import org.estafette.cli.manage.MachinesCommand;
import org.estafette.cli.manage.ReportCommand;
import org.estafette.cli.manage.RunsCommand;
import org.estafette.cli.manage.StatusCommand;
import org.estafette.cli.manage.WorkersCommand;
import org.estafette.cli.model.CheckpointCommand;
import org.estafette.cli.model.EvaluateCommand;
import org.estafette.cli.model.GenerateCommand;
import org.estafette.cli.node.NodeCommand;
import org.estafette.cli.node.ServerCommand;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Failures;
import org.estafette.cli.process.OutOfMemoryExit;
import org.estafette.cli.setup.CacheCommand;
import org.estafette.cli.setup.ClasspathCommand;
import org.estafette.cli.setup.CompileCommand;
import org.estafette.cli.setup.EngineCommand;
import org.estafette.cli.topology.TopologyCommand;
import org.estafette.cli.train.SimulateCommand;
import org.estafette.cli.train.SweepCommand;
import org.estafette.cli.train.TrainCommand;
import org.estafette.kernel.VectorModule;
import org.estafette.training.config.setting.WholeNumber;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/** The command {@code estafette}. */
@Command(
    name = "estafette",
    description = "Trains one model on many workers of unequal speed.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class,
    footer = {
      "",
      "Examples:",
      "  estafette train --model Qwen/Qwen3-0.6B --data chats.jsonl --lora",
      "  estafette train                          a GPT on the JDK's own sources",
      "  estafette node --join est1...            join a run that has --invite",
      "  estafette status                         progress of the active run",
      "  estafette runs                           all runs with their results",
      "  estafette COMMAND --help                 details of a command",
    })
public final class Main {
  /** The built-in commands by task, in the order of {@code --help}. */
  private static final List<HelpGroup<Class<?>>> GROUPS =
      List.of(
          new HelpGroup<>(
              "Fine-tune or train a model, and use it",
              List.of(
                  TrainCommand.class,
                  GenerateCommand.class,
                  EvaluateCommand.class,
                  CheckpointCommand.class,
                  DataCommand.class,
                  TokenizerCommand.class)),
          new HelpGroup<>(
              "Add machines",
              List.of(
                  NodeCommand.class,
                  ServerCommand.class,
                  MachinesCommand.class,
                  InviteCommand.class,
                  KeysCommand.class)),
          new HelpGroup<>(
              "Watch and steer a run",
              List.of(
                  StatusCommand.class,
                  WorkersCommand.class,
                  EventsCommand.class,
                  ControlCommands.Pause.class,
                  ControlCommands.Resume.class,
                  ControlCommands.Stop.class,
                  ControlCommands.Change.class,
                  ControlCommands.Release.class)),
          new HelpGroup<>(
              "Compare runs and settings",
              List.of(RunsCommand.class, ReportCommand.class, SweepCommand.class)),
          new HelpGroup<>(
              "Study methods and faults",
              List.of(
                  SimulateCommand.class,
                  TopologyCommand.class,
                  FaultCommand.class,
                  HistoryCommand.class)),
          new HelpGroup<>(
              "Set up and extend",
              List.of(
                  DoctorCommand.class,
                  EngineCommand.class,
                  CacheCommand.class,
                  CompileCommand.class,
                  ClasspathCommand.class)));

  private static final List<Class<?>> BUILT_IN =
      GROUPS.stream().flatMap(group -> group.members().stream()).toList();

  private Main() {}

  /** Runs a command and exits with its status. */
  public static void main(String[] args) {
    OutOfMemoryExit.install();
    if (Runtime.version().feature() > ChildJvm.TESTED_JDK && LaterJdk.concerns(args)) {
      Optional<String> refusal = LaterJdk.current().refusal();
      if (refusal.isPresent()) {
        System.err.println(Failures.PREFIX + refusal.get());
        System.exit(ExitStatus.UNEXPECTED.code());
      }
    }
    VectorModule.load();
    int status = execute(SecretArguments.restored(args, System.getenv()));
    System.out.flush();
    System.err.flush();
    // Exits even if threads of libraries are still running.
    System.exit(status);
  }

  /**
   * Runs a command and returns its status. Only that command's options are loaded, and a built-in
   * command looks for no others, which speeds up startup.
   */
  public static int execute(String... args) {
    return commandLine(args.length > 0 ? args[0] : "").execute(args);
  }

  /** With only the command of that name, or with all if there is none. */
  static CommandLine commandLine(String name) {
    List<Class<?>> commands = named(name, BUILT_IN);
    if (commands.isEmpty()) {
      List<Class<?>> all = allCommands();
      List<Class<?>> provided = named(name, all);
      commands = provided.isEmpty() ? all : provided;
    }
    return commandLine(commands);
  }

  /** The built-in commands and those of other modules, in the order of {@code --help}. */
  private static List<Class<?>> allCommands() {
    List<Class<?>> all = new ArrayList<>(BUILT_IN);
    for (CommandProvider command : ServiceLoader.load(CommandProvider.class)) {
      if (command.after().contains(" ")) {
        continue;
      }
      List<Class<?>> before = named(command.after(), BUILT_IN);
      all.add(
          before.isEmpty() ? all.size() : all.indexOf(before.getFirst()) + 1, command.getClass());
    }
    return all;
  }

  private static List<Class<?>> named(String name, List<Class<?>> commands) {
    return commands.stream()
        .filter(c -> c.getAnnotation(Command.class).name().equals(name))
        .toList();
  }

  /** The command line, with exceptions mapped to exit statuses. */
  public static CommandLine commandLine() {
    return commandLine(allCommands());
  }

  private static CommandLine commandLine(List<Class<?>> commands) {
    CommandLine main = new CommandLine(new Main());
    commands.forEach(c -> main.addSubcommand(c));
    main.getSubcommands().forEach(Main::addProvidedSubcommands);
    GroupedHelp.commands(main, GROUPS);
    main.getSubcommands().values().forEach(GroupedHelp::options);
    return main.registerConverter(Long.class, Main::number)
        .registerConverter(long.class, Main::number)
        .registerConverter(Integer.class, Main::integer)
        .registerConverter(int.class, Main::integer)
        .setExecutionStrategy(new SecretArguments())
        .setExecutionExceptionHandler(new FailureHandler())
        .setParameterExceptionHandler(new UsageErrorHandler())
        .setUsageHelpAutoWidth(true)
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  private static void addProvidedSubcommands(String name, CommandLine parent) {
    if (!parent.getSubcommands().isEmpty()) {
      for (CommandProvider command : ServiceLoader.load(CommandProvider.class)) {
        if (command.after().startsWith(name + " ")) {
          parent.addSubcommand(command);
        }
      }
    }
  }

  private static int integer(String text) {
    long number = number(text);
    if (number != (int) number) {
      throw new CommandLine.TypeConversionException(
          text + " is out of range (expected 0 … " + Integer.MAX_VALUE + ")");
    }
    return (int) number;
  }

  private static long number(String text) {
    try {
      return WholeNumber.parse(text);
    } catch (NumberFormatException e) {
      throw new CommandLine.TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"estafette " + SoftwareVersions.own(), "JDK " + Runtime.version()};
    }
  }
}
