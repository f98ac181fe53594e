package org.estafette.format.data.corpus;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * All text of a run: its data at one path or several, and validation data that may be at another.
 */
public final class TextSources implements AutoCloseable {
  private final List<TextFiles> data = new ArrayList<>();
  private @Nullable TextFiles heldOut;

  /**
   * Files that are split alike.
   *
   * @param validation the share of their text that is for validation
   */
  public record Part(CorpusStream corpus, double validation) {}

  private TextSources() {}

  /**
   * Lists the files.
   *
   * @param heldOut path of the validation data, which is not trained on even if it is below
   *     another; null if there is none
   */
  public static TextSources open(
      List<Path> paths, @Nullable Path heldOut, FileOptions options, SplitUse use)
      throws UnreadableDataException {
    if (heldOut != null
        && !Files.isDirectory(heldOut)
        && TokenFileNames.isNamed(heldOut.toString())) {
      throw new UnreadableDataException(
          heldOut.toString(), "it is a token file (expected text, as for training)");
    }
    TextSources sources = new TextSources();
    try {
      for (Path path : paths) {
        sources.data.add(
            TextFiles.open(
                path, heldOut == null ? options : options.without(List.of(heldOut)), use));
      }
      if (heldOut != null) {
        sources.heldOut = TextFiles.open(heldOut, options.without(paths), SplitUse.MEASURING);
      }
      return sources;
    } catch (UnreadableDataException e) {
      sources.close();
      throw e;
    }
  }

  /** The text for training at each path; for data that is only measured, that text. */
  public List<CorpusStream> mains() {
    return data.stream().map(TextFiles::main).toList();
  }

  public CorpusStream main() {
    return data.getFirst().main();
  }

  /**
   * What is to be tokenized. Each path is split as if it were the only one.
   *
   * @param share for validation, unless there are files for that
   */
  public List<Part> parts(double share) {
    List<Part> training = new ArrayList<>();
    List<Part> validation = new ArrayList<>();
    for (TextFiles files : data) {
      CorpusStream own = files.validation();
      training.add(new Part(files.main(), own == null && heldOut == null ? share : 0));
      if (own != null) {
        validation.add(new Part(own, 1));
      }
    }
    training.addAll(heldOut == null ? validation : List.of(new Part(heldOut.main(), 1)));
    return training;
  }

  /** Whether the data is plain text of one split, at one path. */
  public boolean isPlain() {
    return heldOut == null && data.size() == 1 && data.getFirst().isPlain();
  }

  public void sample(long bytes) {
    parts(0).forEach(part -> part.corpus().sample(bytes));
  }

  public String versions() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Part part : parts(0)) {
      all.append(part.corpus().versions());
    }
    return all.toString();
  }

  /** A fingerprint of the files and their uses. */
  public String identity() {
    // Two paths for training must differ from one for training and one for validation.
    return (data.size() == 1 ? "" : data.size() + " paths\n")
        + String.join("\n\n", parts(0).stream().map(part -> part.corpus().identity()).toList());
  }

  public List<Notice> notices() {
    List<Notice> lines = new ArrayList<>();
    for (TextFiles files : data) {
      if (data.size() > 1) {
        lines.add(Notice.of(Label.FILES, "reading " + files.main().path()));
      }
      lines.addAll(files.notices());
    }
    if (heldOut != null) {
      lines.addAll(
          heldOut.notices().isEmpty()
              ? SplitFiles.validating(heldOut.main().path().toString())
              : heldOut.notices());
    }
    return lines;
  }

  @Override
  public void close() throws UnreadableDataException {
    for (TextFiles files : data) {
      files.close();
    }
    if (heldOut != null) {
      heldOut.close();
    }
  }
}
