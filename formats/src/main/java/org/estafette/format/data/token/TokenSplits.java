package org.estafette.format.data.token;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.format.data.corpus.CorpusReader;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.Split;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * The token files at a path, by what they are for.
 *
 * @param notices lines that say which file is what
 */
public record TokenSplits(List<Path> training, List<Path> validation, List<Notice> notices) {
  private static final TokenSplits NONE = new TokenSplits(List.of(), List.of(), List.of());

  /** A word that begins with "val", as in valset.bin. */
  private static final Pattern VALIDATION = Pattern.compile("(^|[^a-z])val(?!u)");

  /**
   * Finds them: the path itself, or the files of a folder that are named after a split.
   *
   * @param excluded a file that is not to be listed; null for none
   * @throws UnreadableDataException if the path itself is a file of PyTorch
   */
  static TokenSplits at(Path path, @Nullable Path excluded, SplitUse use) throws IOException {
    if (!Files.isDirectory(path)) {
      if (isBin(path) && CorpusReader.isZip(path)) {
        throw new UnreadableDataException(
            path.toString(),
            "it was written by torch.save (expected tokens, as NumPy's tofile writes them)");
      }
      return isBin(path) ? new TokenSplits(List.of(path), List.of(), List.of()) : NONE;
    }
    List<String> names =
        list(path).stream()
            .filter(file -> !isSame(file, excluded))
            .map(CorpusReader::fileName)
            .toList();
    Map<String, Split> found = new HashMap<>();
    for (String name : names) {
      // Trainer saves its settings under this name; before PyTorch 1.6 they were no zip.
      if (isBin(Path.of(name))
          && !name.equals("training_args.bin")
          && !CorpusReader.isZip(path.resolve(name))) {
        split(name).ifPresent(split -> found.put(name, split));
      }
    }
    if (!found.containsValue(Split.TRAINING) && !found.containsValue(Split.VALIDATION)) {
      return NONE;
    }
    SplitFiles splits = SplitFiles.of(names, found).usedFor(use);
    return new TokenSplits(
        splits.training().stream().map(path::resolve).toList(),
        splits.validation().stream().map(path::resolve).toList(),
        splits.notices());
  }

  /** As data.rules 2 finds them: every name that contains "val" is for validation. */
  static TokenSplits byFormerRules(Path path) throws IOException {
    List<Path> files =
        Files.isDirectory(path)
            ? list(path).stream()
                .filter(f -> CorpusReader.fileName(f).matches(".*(train|val).*\\.bin"))
                .toList()
            : isBin(path) ? List.of(path) : List.of();
    return new TokenSplits(
        files.stream().filter(f -> !CorpusReader.fileName(f).contains("val")).toList(),
        files.stream().filter(f -> CorpusReader.fileName(f).contains("val")).toList(),
        List.of());
  }

  public List<Path> all() {
    return Stream.concat(training.stream(), validation.stream()).toList();
  }

  /** The same training files, with those found at another path for validation. */
  TokenSplits validatedOn(Path path, TokenSplits others) {
    List<Notice> more =
        others.notices.isEmpty() ? SplitFiles.validating(path.toString()) : others.notices;
    return new TokenSplits(
        training.stream().filter(file -> !isSame(file, path)).toList(),
        others.all(),
        Stream.concat(notices.stream(), more.stream()).toList());
  }

  /** The split that the name of a token file stands for. */
  static Optional<Split> split(String name) {
    return Split.in(name)
        .or(() -> Optional.of(Split.TRAINING).filter(split -> name.contains("train")))
        .or(() -> Optional.of(Split.VALIDATION).filter(split -> VALIDATION.matcher(name).find()));
  }

  private static boolean isSame(Path file, @Nullable Path other) {
    return other != null
        && file.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
  }

  private static boolean isBin(Path file) {
    return file.toString().endsWith(".bin");
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
