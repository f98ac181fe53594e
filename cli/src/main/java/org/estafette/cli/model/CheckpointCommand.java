package org.estafette.cli.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.cli.manage.ControlCommands;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.CompositeFormat;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.checkpoint.Verification;
import org.estafette.training.record.RunFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code estafette checkpoint}: lists, verifies, shows and exports checkpoints. */
@Command(
    name = "checkpoint",
    description =
        "Lists, verifies, shows and exports checkpoints, or asks a running cluster to write one.",
    mixinStandardHelpOptions = true,
    subcommands = {
      CheckpointCommand.Listing.class,
      CheckpointCommand.Verify.class,
      CheckpointCommand.Show.class,
      ExportCommand.class,
      ControlCommands.CheckpointNow.class
    },
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Examples:",
      "  estafette checkpoint list runs/run-20261120-190000",
      "  estafette checkpoint verify runs/run-20261120-190000",
      "  estafette checkpoint show runs/run-20261120-190000",
      "  estafette checkpoint export runs/run-20261120-190000 my-model --dtype bfloat16",
      "  estafette checkpoint now",
    })
public final class CheckpointCommand {

  @Command(
      name = "list",
      description = "Lists the checkpoints of a run, and marks the last and the best.",
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Example:",
        "  estafette checkpoint list runs/run-20261120-190000",
      })
  static final class Listing implements Callable<Integer> {
    @Parameters(paramLabel = "RUN", description = "A run folder.")
    Path location = Path.of("");

    @Override
    public Integer call() throws IOException {
      Set<String> marked = new HashSet<>();
      for (Path checkpoint : all(location)) {
        try {
          StoredCheckpoint c = CheckpointStore.open(checkpoint);
          boolean best =
              checkpoint.toAbsolutePath().resolve("..").normalize().endsWith(RunFolder.BEST);
          long tokens = c.attributes().get("tokens") instanceof Number n ? n.longValue() : 0;
          String mark = best ? "best" : "last";
          System.out.println(
              Texts.format(
                  "%-7s %,15d tokens  %s", marked.add(mark) ? mark : "", tokens, checkpoint));
        } catch (CheckpointException e) {
          System.out.printf(Locale.ROOT, "%-31s %s%n", "corrupt", checkpoint);
        }
      }
      return ExitStatus.OK.code();
    }
  }

  /** The checkpoints that a location refers to: the newest first, and then the best. */
  private static List<Path> all(Path location) throws IOException {
    if (Files.isRegularFile(location.resolve("manifest.json"))
        || location.getFileName() != null
            && location.getFileName().toString().startsWith("version-")) {
      return List.of(location);
    }
    List<Path> found = new ArrayList<>(CheckpointLocator.store(location).list());
    Path best = new RunFolder(location).best();
    if (Files.isDirectory(best)) {
      found.addAll(CheckpointLocator.store(best).list());
    }
    if (found.isEmpty()) {
      throw new CheckpointException(location + " has no checkpoints");
    }
    return found;
  }

  @Command(
      name = "verify",
      description =
          "Verifies files and tensors against their checksums; names file, tensor and offset of any"
              + " corruption.",
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Example:",
        "  estafette checkpoint verify runs/run-20261120-190000",
      })
  static final class Verify implements Callable<Integer> {
    @Parameters(
        paramLabel = "PATH",
        description = "A checkpoint, or a run folder for all of its checkpoints.")
    Path location = Path.of("");

    @Override
    public Integer call() throws IOException {
      int corrupt = 0;
      for (Path checkpoint : all(location)) {
        Verification v = CheckpointStore.verify(checkpoint);
        System.out.println(v);
        corrupt += v.ok() ? 0 : 1;
      }
      return corrupt == 0 ? ExitStatus.OK.code() : ExitStatus.CHECKPOINT.code();
    }
  }

  @Command(
      name = "show",
      description = "Shows the contents of a checkpoint.",
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Example:",
        "  estafette checkpoint show runs/run-20261120-190000",
      })
  static final class Show implements Callable<Integer> {
    @Parameters(paramLabel = "PATH", description = "A checkpoint, or a run folder for its newest.")
    Path location = Path.of("");

    @Override
    public Integer call() throws IOException {
      StoredCheckpoint c = CheckpointLocator.open(location);
      System.out.println(c.folder());
      System.out.println("  run      " + c.run() + ", version " + c.version());
      c.attributes().forEach((k, v) -> System.out.println("  " + k + " = " + v));
      System.out.println("  files    " + String.join(", ", c.files()));
      if (c.isComposite()) {
        CompositeFormat.of(c).describe(c).forEach(line -> System.out.println("  " + line));
        return ExitStatus.OK.code();
      }
      try (WeightFiles model = c.openModel()) {
        long total = 0;
        for (SafetensorsFile file : model.files()) {
          for (StoredTensor t : file.tensors()) {
            System.out.printf(Locale.ROOT, "  %-40s %-4s %-16s%n", t.name(), t.dtype(), t.shape());
            total += t.size();
          }
        }
        System.out.printf(Locale.ROOT, "  %,d parameters%n", total);
      }
      return ExitStatus.OK.code();
    }
  }
}
