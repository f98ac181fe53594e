package org.estafette.format.data.token;

import static org.estafette.format.data.corpus.TextRequest.absolute;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.Split;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.notice.Notice;

/**
 * The token files at a path, by what they are for.
 *
 * @param notices lines that say which file is what
 */
public record TokenSplits(List<Path> training, List<Path> validation, List<Notice> notices) {
  public static final TokenSplits NONE = new TokenSplits(List.of(), List.of(), List.of());

  /** A word that begins with "val", as in valset.bin. */
  private static final Pattern VALIDATION = Pattern.compile("(^|[^a-z])val(?!u)");

  /**
   * The file itself if it is named like a token file of nanoGPT, and else none.
   *
   * @throws UnreadableDataException if it is a file of PyTorch
   */
  public static TokenSplits ofFile(Path file) throws UnreadableDataException {
    if (!file.toString().endsWith(".bin")) {
      return NONE;
    }
    if (DataPaths.isZip(file)) {
      throw new UnreadableDataException(
          file.toString(),
          "it was written by torch.save (expected tokens, as NumPy's tofile writes them)");
    }
    return new TokenSplits(List.of(file), List.of(), List.of());
  }

  public List<Path> all() {
    return Stream.concat(training.stream(), validation.stream()).toList();
  }

  /**
   * The same training files, with those found at another path for validation.
   *
   * @throws UnreadableDataException if there are none
   */
  public TokenSplits validatedOn(Path path, TokenSplits others) throws UnreadableDataException {
    if (others.all().isEmpty()) {
      throw new UnreadableDataException(
          path.toString(), "it is no token file (expected one, as for training)");
    }
    List<Notice> more =
        others.notices.isEmpty() ? SplitFiles.validating(path.toString()) : others.notices;
    return new TokenSplits(
        training.stream().filter(file -> !absolute(file).equals(absolute(path))).toList(),
        others.all(),
        Stream.concat(notices.stream(), more.stream()).toList());
  }

  public static Optional<Split> split(String name) {
    return Split.in(name)
        .or(() -> Optional.of(Split.TRAINING).filter(split -> name.contains("train")))
        .or(() -> Optional.of(Split.VALIDATION).filter(split -> VALIDATION.matcher(name).find()));
  }
}
