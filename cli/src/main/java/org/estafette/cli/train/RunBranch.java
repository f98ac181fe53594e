package org.estafette.cli.train;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.migration.Ledgers;
import org.estafette.training.record.MetricsEnd;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/** Copies a run as it was at one of its checkpoints, so that the copy can go on in another way. */
final class RunBranch {
  /** What a resume needs beside the checkpoint and the metrics. */
  private static final List<String> KEPT =
      Stream.concat(
              Stream.of("config.conf", "data-faults.json", "data-manifest.jsonl"),
              Ledgers.FILES.stream())
          .toList();

  private static final String COUNTERS = "run.json";

  private RunBranch() {}

  /** Whether a folder is a checkpoint within the folder of its run. */
  static boolean isCheckpoint(Path folder) throws IOException {
    return Files.isRegularFile(folder.resolve("manifest.json"))
        && Files.isRegularFile(runOf(folder).resolve("config.conf"));
  }

  private static Path runOf(Path checkpoint) throws IOException {
    return checkpoint.toRealPath().resolve("../..").normalize();
  }

  /** Throws a {@link ConfigException} unless {@code out} is a new or an empty folder. */
  static void copy(Path checkpoint, @Nullable Path out) throws IOException {
    if (out == null || !FolderChoice.isNewOrEmpty(out)) {
      throw new ConfigException(
          "--resume "
              + checkpoint
              + " continues a copy of the run from that checkpoint (expected --out with a new or an"
              + " empty folder for the copy)");
    }
    // A format that is refused leaves no copy behind.
    var _ = new RunFolder(runOf(checkpoint)).readConfig();
    StoredCheckpoint stored = CheckpointStore.open(checkpoint);
    Path source = stored.folder().toRealPath();
    Path target =
        Files.createDirectories(
            RunFolder.createAt(out).checkpoints().resolve(source.getFileName()));
    for (Path file : Folders.walk(source)) {
      if (Files.isRegularFile(file)) {
        Path copy = target.resolve(source.relativize(file));
        Files.createDirectories(copy.getParent());
        Platform.current().files().hardLinkOrCopy(copy, file);
      }
    }
    for (String name : KEPT) {
      Path file = runOf(checkpoint).resolve(name);
      if (Files.exists(file)) {
        Files.copy(file, out.resolve(name));
      }
    }
    copyMetrics(stored, new RunFolder(runOf(checkpoint)).metrics(), new RunFolder(out).metrics());
  }

  private static void copyMetrics(StoredCheckpoint from, Path log, Path copy) throws IOException {
    if (!Files.exists(log)) {
      return;
    }
    // The later rounds of a run with a budget have spent it too, and only this may tell how much.
    boolean spent =
        MetricsEnd.lastPoint(log, _ -> true).map(p -> Ledgers.isEntry(p.extras())).orElse(false);
    if (spent || !from.files().contains(COUNTERS)) {
      Files.copy(log, copy);
      return;
    }
    double saved = Json.LINES.readTree(from.file(COUNTERS)).path("seconds").asDouble();
    MetricsEnd.copyUpTo(log, MetricsEnd.afterValidation(log, from.version(), saved), copy);
  }
}
