package org.estafette.cli.train;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import org.apache.commons.io.file.PathUtils;
import org.estafette.actor.session.OpenedRun;
import org.estafette.actor.session.RunStart;
import org.estafette.cli.client.ManagementFile;
import org.estafette.cli.job.JobLine;
import org.estafette.cli.job.TaskSettings;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.platform.Folders;
import org.estafette.training.checkpoint.HeartbeatFile;
import org.estafette.training.config.Request;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.RunFolder;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the run that a command starts or resumes, and reads its configuration. */
public final class FolderChoice {
  private FolderChoice() {}

  /**
   * Reads {@code --resume DIR} as {@code --resume --out DIR}. The option cannot simply take a
   * value, because a configuration may follow it too.
   */
  static final class AfterResume implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> args, CommandSpec spec, ArgSpec resume, Map<String, Object> info) {
      boolean hasOut =
          spec.findOption("--out").getValue() != null
              || args.stream().anyMatch(word -> word.matches("--out(=.*)?"));
      if (hasOut
          || args.isEmpty()
          || !new File(args.peek()).isDirectory()
          || new File(args.peek(), "manifest.json").exists()) {
        return false;
      }
      resume.setValue(true);
      args.push("--out");
      return true;
    }
  }

  /** Takes a folder in the place of the configuration for the run to resume. */
  static void takeNamedRun(TrainingOptions options) throws IOException {
    Path named = options.conf;
    if (named == null || !options.resume) {
      return;
    }
    if (RunBranch.isCheckpoint(named)) {
      RunBranch.copy(named, options.out);
      options.conf = null;
      return;
    }
    boolean mistyped = options.out == null && !Files.exists(named) && !options.namesConfiguration();
    if (!Files.isDirectory(named) && !mistyped) {
      return;
    }
    if (options.out != null
        && !(Files.exists(options.out) && Files.isSameFile(named, options.out))) {
      throw ConfigException.formatted(
          "--resume %s with --out %s (expected one folder, since a run continues in its own);"
              + " to keep the run as it is, resume a copy",
          named, options.out);
    }
    options.out = named;
    options.conf = null;
  }

  /** Opens a new run as the options describe it, or an existing one with {@code --resume}. */
  static OpenedRun open(TrainingOptions options) throws IOException {
    takeNamedRun(options);
    return start(options, options.request()).open();
  }

  /** The run's folder, and the request with the model and with what the run has begun with. */
  static RunStart start(TrainingOptions options, Request request) throws IOException {
    if (!options.resume) {
      if (options.out != null && !isNewOrEmpty(options.out)) {
        throw new ConfigException(
            "--out "
                + options.out
                + " (expected a new or an empty folder; to continue the run in it, add --resume)");
      }
      return new RunStart(options.withModel(request), options.out, null);
    }
    RunFolder folder = resumed(options, request);
    // The cards and cores of a job's last task mean nothing here.
    List<String> ofTask =
        JobLine.read(folder).stream()
            .flatMap(line -> line.own().stream())
            .filter(TaskSettings.OF_ONE_HOST::contains)
            .toList();
    return new RunStart(
        options.withModel(request.resuming(folder.config()).forgetting(ofTask)), null, folder);
  }

  /** The folder that {@code --resume} continues. */
  private static RunFolder resumed(TrainingOptions options, Request request) throws IOException {
    Path path =
        options.out != null ? options.out : newest(Path.of(request.resolve().output().runFolder()));
    try {
      return RunFolder.open(path);
    } catch (IOException e) {
      throw new ConfigException("--resume: " + e.getMessage());
    }
  }

  /** Refuses to resume a run that a process of this machine or a job is still training. */
  static void checkInactive(RunFolder folder) throws InterruptedException {
    // A copy of the folder names the same process, but gets no heartbeats. Nor does a frozen run.
    if ((ManagementFile.isRunning(folder.path()) || Files.exists(JobLine.file(folder)))
        && new HeartbeatFile(folder.checkpoints(), System::nanoTime).awaitBeat()) {
      throw ConfigException.formatted(
          "--resume: the run in %s is still active (expected one that has ended); watch it with"
              + " `%s`, or end it first with `%s`",
          folder.path(),
          SummaryPrinter.command("status --run", folder.path()),
          SummaryPrinter.command("stop --run", folder.path()));
    }
  }

  static boolean isNewOrEmpty(Path out) throws IOException {
    return Files.isDirectory(out) ? PathUtils.isEmptyDirectory(out) : !Files.exists(out);
  }

  private static Path newest(Path runs) throws IOException {
    if (!Files.isDirectory(runs)) {
      throw new ConfigException(
          "--resume: there is no folder " + runs + "; select the run with --out DIR");
    }
    return newestIn(runs)
        .orElseThrow(() ->
            new ConfigException("--resume: no run in " + runs + "; select one with --out DIR"));
  }

  /** The run below that folder which was started or resumed last. */
  public static Optional<Path> newestIn(Path runs) throws IOException {
    return Folders.listIfExists(runs).stream()
        .filter(f -> Files.isRegularFile(f.resolve("config.conf")))
        .max(Comparator.comparing((Path f) -> f.resolve("config.conf").toFile().lastModified()));
  }
}
