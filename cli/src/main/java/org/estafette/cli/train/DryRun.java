package org.estafette.cli.train;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.actor.session.MachineSetup;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.notice.Notice;
import org.estafette.training.run.RunParts;
import picocli.CommandLine;

/** What {@code train} would make of its options, for commands that measure its defaults. */
public final class DryRun {
  private DryRun() {}

  /**
   * Plans and builds the run on this machine. Nothing is trained, and no folder is written.
   *
   * @param arguments options that {@code train} shares with {@code simulate}
   * @param notices receives the cautions and notes that {@code train} would print
   */
  public static RunParts open(List<String> arguments, Consumer<Notice> notices) throws IOException {
    TrainingOptions options = new TrainingOptions();
    new CommandLine(options).parseArgs(arguments.toArray(String[]::new));
    MachineSetup setup = MachineSetup.inThisJvm(FolderChoice.start(options, options.request()));
    SettingNotes.of(options, setup.run().config()).forEach(notices);
    return setup.fit(ReadProgress.NONE, notices);
  }
}
