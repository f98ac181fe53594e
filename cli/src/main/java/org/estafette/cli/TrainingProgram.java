package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.session.OpenedRun;
import org.estafette.algorithm.model.LayoutText;
import org.estafette.memory.Layout;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.Settings;
import org.estafette.training.model.InitialModel;
import org.estafette.training.model.ScriptFiles;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.process.ProcessShare;
import org.estafette.training.process.Processes;
import org.estafette.training.process.RankLauncher;
import org.estafette.training.record.RunFolder;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The command after {@code --}: the user's training program, started once per worker. */
final class TrainingProgram {
  List<String> command = List.of();

  /** A command that accepts a training program. */
  interface Owner {
    TrainingProgram program();
  }

  /** Consumes everything after {@code --} before the command's own options are parsed. */
  static final class AfterDashes implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> args, CommandSpec spec, ArgSpec option, Map<String, Object> info) {
      List<String> words = new ArrayList<>(args);
      Collections.reverse(words); // The first one was on top.
      int dashes = words.indexOf("--");
      if (dashes >= 0 && spec.userObject() instanceof Owner training) {
        training.program().command = List.copyOf(words.subList(dashes + 1, words.size()));
        args.subList(0, args.size() - dashes).clear();
        if (!training.program().given()) {
          throw new ParameterException(
              spec.commandLine(), "nothing after -- (expected a command: -- python3 train.py)");
        }
      }
      return false;
    }
  }

  boolean given() {
    return !command.isEmpty();
  }

  /** Ranks take all GPUs of their machine, so it has one worker unless the user says otherwise. */
  Settings defaults() {
    return RankLauncher.isIn(command)
        ? Settings.NONE.withDerived("workers.count", 1, "all ranks of a script are one worker")
        : Settings.NONE;
  }

  /**
   * The processes of this node.
   *
   * @param folder for their output
   * @param prefix of the files there
   */
  Processes processes(Path folder, String prefix, ProcessShare share) {
    Path home = Path.of(System.getProperty("estafette.home", "."));
    return new Processes(command, home, folder, prefix, share);
  }

  /** Whether the run's model is unknown until a process has joined. */
  static boolean needsModel(RunConfig config) {
    return EngineKind.of(config) == EngineKind.SCRIPT
        && config.source().getString("estafette.model.process.tensors").isEmpty();
  }

  /**
   * Prepares a run without a local program. If other nodes run one, {@code model.init} defines the
   * model.
   *
   * @throws ConfigException if local workers would need a program
   */
  static OpenedRun withoutProgram(OpenedRun run, boolean nodesOnly) throws IOException {
    RunConfig config = run.config();
    if (EngineKind.of(config) != EngineKind.SCRIPT) {
      return run;
    }
    if (!nodesOnly) {
      throw new ConfigException(
          "model.kind = process: this run needs your own training program (expected its command at"
              + " the end: -- python3 train.py; or --nodes-only)");
    }
    if (!needsModel(config) || config.model().init().isEmpty()) {
      return run;
    }
    Layout layout = InitialModel.layout(Path.of(config.model().init()));
    return run.with(with(config, layout), run.existing());
  }

  private static RunConfig with(RunConfig config, Layout layout) {
    return config.withDerived(
        "model.process.tensors", LayoutText.of(layout), "the tensors of your program's model");
  }

  /**
   * Starts the processes and asks the first for the model's layout. Unless {@code model.init} is
   * set, its initial parameters are saved in the run's folder.
   *
   * @return the run's configuration with that model
   */
  static RunConfig fetchModel(
      Processes processes, RunConfig config, RunFolder folder, Tenure tenure) throws IOException {
    Processes.FirstModel first = processes.begin(InitialModel.provides(config.model().init()));
    tenure.checkHeld();
    processes.saveFiles(ScriptFiles.in(folder.path()));
    RunConfig known = with(config, first.layout());
    if (config.model().init().isEmpty()) {
      Path file =
          InitialModel.write(
              folder.path().resolve("init"), first.layout(), first.parameters(), first.config());
      known =
          known.withDerived(
              "model.init",
              TrainingOptions.absolute(file),
              "the parameters that your program began with");
    }
    tenure.checkHeld();
    folder.writeConfig(ConfigWriter.render(known));
    return known;
  }
}
