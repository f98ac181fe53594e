package org.estafette.cli.train;

import java.io.IOException;
import java.nio.file.Path;
import org.estafette.actor.session.OpenedRun;
import org.estafette.algorithm.model.LayoutText;
import org.estafette.cli.options.TypedValues;
import org.estafette.memory.Layout;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.model.InitialModel;
import org.estafette.training.model.ScriptFiles;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.process.Processes;
import org.estafette.training.record.RunFolder;

/** The model of a run that the user's program trains, which only that program may know. */
final class ProgramModel {
  private ProgramModel() {}

  /** Whether the run's model is unknown until a process has joined. */
  static boolean needsModel(RunConfig config) {
    return EngineKind.of(config) == EngineKind.SCRIPT
        && config.source().getString("estafette.model.process.tensors").isEmpty();
  }

  /**
   * Prepares a run without a local program. If nodes run one, {@code model.init} is the model.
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
              TypedValues.absolute(file),
              "the parameters that your program began with");
    }
    tenure.checkHeld();
    folder.writeConfig(ConfigWriter.render(known));
    return known;
  }
}
