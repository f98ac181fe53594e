package org.estafette.training.record;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;
import org.apache.commons.io.function.IOConsumer;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.platform.OwnerOnly;
import org.estafette.platform.Platform;
import org.estafette.training.migration.FolderFormat;
import org.estafette.training.migration.Ledgers;
import org.estafette.training.record.summary.Summary;

/**
 * The folder of a run: {@code config.conf}, {@code metrics.jsonl}, {@code summary.json}, {@code
 * report.html}, {@code checkpoints/}, {@code logs/}. Only its owner can read it.
 */
public record RunFolder(Path path) {
  /** The name of the folder that holds a fine-tune's best checkpoint. */
  public static final String BEST = "best";

  /** What runs have written into their folders since the first release, apart from ledgers. */
  private static final List<String> ENTRIES =
      List.of(
          BEST,
          "answers",
          "best-undone",
          "checkpoints",
          "config.conf",
          "data-manifest.jsonl",
          "history",
          "init",
          "job.json",
          "launch.json",
          "logs",
          "metrics.jsonl",
          "report.html",
          "summary.json",
          "tensorboard");

  private static final OwnerOnly OWNER_ONLY = Platform.current().ownerOnly();

  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

  /**
   * Creates {@code runs/NAME-TIMESTAMP}; if it exists, {@code NAME-TIMESTAMP-2} and so on.
   *
   * @param runs created if it does not exist
   * @param name characters other than letters, digits, dots, dashes and underscores are replaced by
   *     dashes
   * @throws IOException if the folder cannot be created
   */
  public static RunFolder create(Path runs, String name, LocalDateTime began) throws IOException {
    String base = name.replaceAll("[^\\p{L}\\p{N}._-]+", "-") + "-" + STAMP.format(began);
    OWNER_ONLY.createFolders(runs);
    for (int i = 1; ; i++) {
      try {
        Path path = Files.createDirectory(runs.resolve(i == 1 ? base : base + "-" + i));
        return at(path);
      } catch (FileAlreadyExistsException e) {
        if (i == 1000) {
          throw e;
        }
      }
    }
  }

  /** Creates a run folder at exactly this path, and fails if something else exists there. */
  public static RunFolder createAt(Path path) throws IOException {
    if (Files.exists(path)) {
      if (!Files.isDirectory(path)) {
        throw new IOException(
            "cannot create a run folder at " + path + ": a file with that name exists");
      }
      if (!PathUtils.isEmptyDirectory(path)) {
        throw new IOException(
            "cannot create a run folder at "
                + path
                + ": it is not empty (to continue the run in it, resume it)");
      }
    }
    return at(path);
  }

  /** The folder at this path, which is made if need be, whatever it holds. */
  public static RunFolder at(Path path) throws IOException {
    RunFolder folder = new RunFolder(path);
    folder.keepPrivate();
    return folder.withSubfolders();
  }

  /** Opens a run folder, or throws an {@link IOException} if there is none. */
  public static RunFolder open(Path path) throws IOException {
    RunFolder folder = new RunFolder(path);
    if (!Files.isRegularFile(folder.config()) && !Files.isRegularFile(folder.metrics())) {
      throw new IOException(
          path + " is not a run folder (expected config.conf or metrics.jsonl in it)");
    }
    return Files.isWritable(path) ? folder.withSubfolders() : folder;
  }

  /** Where the run of a checkpoint would be. A checkpoint that was copied elsewhere has none. */
  public static RunFolder ofCheckpoint(Path checkpoint) {
    return new RunFolder(checkpoint.toAbsolutePath().resolve("../..").normalize());
  }

  public String name() {
    return DataPaths.fileName(path);
  }

  /** The effective configuration. */
  public Path config() {
    return path.resolve("config.conf");
  }

  public Path metrics() {
    return path.resolve("metrics.jsonl");
  }

  /** The {@link Summary}, which exists once the run has ended. */
  public Path summary() {
    return path.resolve("summary.json");
  }

  public Path report() {
    return path.resolve("report.html");
  }

  public Path checkpoints() {
    return path.resolve("checkpoints");
  }

  /** Folder of a fine-tune's best checkpoint. */
  public Path best() {
    return path.resolve(BEST);
  }

  public Path logs() {
    return path.resolve("logs");
  }

  /**
   * The effective configuration as HOCON, in today's format.
   *
   * @throws org.estafette.training.config.setting.ConfigException if the folder has a later format
   */
  public String readConfig() throws IOException {
    return FolderFormat.text(Files.readString(config()), config());
  }

  /** Saves the effective configuration. If that fails, the previous file is unchanged. */
  public void writeConfig(String hocon) throws IOException {
    replace(config(), hocon);
  }

  /** Saves the summary. If that fails, the previous file is unchanged. */
  public void writeSummary(Summary summary) throws IOException {
    replace(summary(), summary.toJson() + "\n");
  }

  /** Writes a temporary file and renames it, so that nobody reads an incomplete one. */
  public static void replace(Path file, String content) throws IOException {
    replace(file, temporary -> Files.writeString(temporary, content));
  }

  /** The same for content that is too large for a string. */
  public static void replace(Path file, IOConsumer<Path> content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".part");
    content.accept(temporary);
    try {
      Platform.current().files().replace(temporary, file);
    } catch (AtomicMoveNotSupportedException e) {
      Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** See {@link PrivateFolder}. Call this before a run goes on in a folder that exists. */
  public void keepPrivate() throws IOException {
    PrivateFolder.keep(
        path,
        Files.exists(config()),
        Stream.concat(ENTRIES.stream(), Ledgers.FILES.stream()).toList());
  }

  private RunFolder withSubfolders() throws IOException {

    Files.createDirectories(checkpoints());
    Files.createDirectories(logs());
    return this;
  }
}
