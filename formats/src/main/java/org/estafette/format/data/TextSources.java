package org.estafette.format.data;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All text of a run: its data, and validation data that may be at a path of its own. */
final class TextSources implements AutoCloseable {
  private final TextFiles data;
  private final @Nullable TextFiles heldOut;

  /**
   * Files that are split alike.
   *
   * @param validation the share of their text that is for validation
   */
  record Part(CorpusStream corpus, double validation) {}

  private TextSources(TextFiles data, @Nullable TextFiles heldOut) {
    this.data = data;
    this.heldOut = heldOut;
  }

  /**
   * Lists the files.
   *
   * @param heldOut path of the validation data, which is not trained on even if it is below the
   *     other; null if there is none
   */
  static TextSources open(
      Path path, @Nullable Path heldOut, TextFiles.Options options, SplitFiles.Use use)
      throws UnreadableDataException {
    if (heldOut == null) {
      return new TextSources(TextFiles.open(path, options, use), null);
    }
    if (heldOut.toString().endsWith(".bin")) {
      throw new UnreadableDataException(
          heldOut.toString(), "it is a token file (expected text, as for training)");
    }
    TextFiles data = TextFiles.open(path, without(heldOut, options), use);
    try {
      return new TextSources(
          data, TextFiles.open(heldOut, without(path, options), SplitFiles.Use.MEASURING));
    } catch (UnreadableDataException e) {
      data.close();
      throw e;
    }
  }

  static TextFiles.Options without(Path path, TextFiles.Options options) {
    Set<Path> excluded = new HashSet<>(options.excluded());
    excluded.add(path.toAbsolutePath().normalize());
    return new TextFiles.Options(options.field(), options.encoding(), excluded, options.byNames());
  }

  /** The text for training; for data that is only measured, that text. */
  CorpusStream main() {
    return data.main();
  }

  /**
   * What is to be tokenized.
   *
   * @param share for validation, unless there are files for that
   */
  List<Part> parts(double share) {
    CorpusStream validation = validation();
    return validation == null
        ? List.of(new Part(main(), share))
        : List.of(new Part(main(), 0), new Part(validation, 1));
  }

  /** Whether {@link CorpusReader} would read the same from the path of the data. */
  boolean isPlain() {
    return heldOut == null && data.isPlain();
  }

  /** Limits the bytes of text to read for training, and those for validation. */
  void limit(long bytes) {
    main().limit(bytes);
    CorpusStream validation = validation();
    if (validation != null) {
      validation.limit(bytes);
    }
  }

  /** A fingerprint of the files and their uses. */
  String identity() {
    CorpusStream validation = validation();
    return main().identity() + (validation == null ? "" : "\n\n" + validation.identity());
  }

  /** Lines that say which file is what. */
  List<String> notices() {
    List<String> lines = new ArrayList<>(data.notices());
    if (heldOut != null) {
      lines.addAll(
          heldOut.notices().isEmpty()
              ? SplitFiles.validating(heldOut.main().path().toString())
              : heldOut.notices());
    }
    return lines;
  }

  private @Nullable CorpusStream validation() {
    return heldOut == null ? data.validation() : heldOut.main();
  }

  @Override
  public void close() throws UnreadableDataException {
    try (data) {
      if (heldOut != null) {
        heldOut.close();
      }
    }
  }
}
