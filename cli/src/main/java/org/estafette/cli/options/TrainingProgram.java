package org.estafette.cli.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.process.ProcessShare;
import org.estafette.training.process.Processes;
import org.estafette.training.process.RankLauncher;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The command after {@code --}: the user's training program, started once per worker. */
public final class TrainingProgram {
  public List<String> command = List.of();

  /** A command that accepts a training program. */
  public interface Owner {
    TrainingProgram program();
  }

  /** Consumes everything after {@code --} before the command's own options are parsed. */
  public static final class AfterDashes implements IParameterPreprocessor {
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

  public boolean given() {
    return !command.isEmpty();
  }

  /** Ranks take all GPUs of their machine, so it has one worker unless the user says otherwise. */
  public Settings defaults() {
    return RankLauncher.isIn(command)
        ? Settings.NONE.withDerived("workers.count", 1, "all ranks of a script are one worker")
        : Settings.NONE;
  }

  /** This node's processes, which print to files with that prefix in that folder. */
  public Processes processes(Path folder, String prefix, ProcessShare share) {
    Path home = Path.of(System.getProperty("estafette.home", "."));
    return new Processes(command, home, folder, prefix, share);
  }
}
