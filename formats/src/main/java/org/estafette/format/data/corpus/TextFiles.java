package org.estafette.format.data.corpus;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.format.data.folder.FolderLayout;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.folder.UnsupportedFormats;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/** The files at a path that hold text for training and for validation. */
public final class TextFiles implements AutoCloseable {
  private final CorpusStream all;
  private final CorpusStream training;
  private final @Nullable CorpusStream validation;
  private final List<Notice> notices;

  private TextFiles(
      CorpusStream all,
      CorpusStream training,
      @Nullable CorpusStream validation,
      List<Notice> notices) {
    this.all = all;
    this.training = training;
    this.validation = validation;
    this.notices = notices;
  }

  public static TextFiles open(Path path, FileOptions options, SplitUse use)
      throws UnreadableDataException {
    CorpusStream all = CorpusStream.open(path, options);
    if (!options.byNames()) {
      return new TextFiles(all, all, null, List.of());
    }
    try {
      UnsupportedFormats.check(path, all.files());
      return all.isSingle() ? single(all, options) : folder(all, options, use);
    } catch (UnreadableDataException e) {
      all.close();
      throw e;
    }
  }

  private static TextFiles single(CorpusStream all, FileOptions options) {
    DataFile named = DataFile.named(all.path().toString());
    DataFile format = options.field().isEmpty() && named.isText() ? DataFile.TEXT : named;
    List<String> name = List.of(all.files().getFirst().name());
    return new TextFiles(all, all.only(name, file -> format), null, List.of());
  }

  private static TextFiles folder(CorpusStream all, FileOptions options, SplitUse use)
      throws UnreadableDataException {
    FolderLayout layout = new FolderLayout(all.files(), options);
    SplitFiles splits = layout.splits().usedFor(use);
    List<Notice> notices = new ArrayList<>();
    if (Math.max(splits.training().size(), splits.validation().size()) < all.files().size()) {
      notices.addAll(splits.notices());
    }
    CorpusStream validation = all.only(splits.validation(), layout::format);
    if (use == SplitUse.MEASURING) {
      return new TextFiles(all, validation, null, notices);
    }
    if (splits.training().isEmpty() && !splits.test().isEmpty()) {
      throw new UnreadableDataException(
          all.path().toString(),
          "it has only validation and test files, such as "
              + splits.test().getFirst()
              + " (expected files for training); to train on one of them, name it");
    }
    return new TextFiles(
        all,
        all.only(splits.training(), layout::format),
        splits.validation().isEmpty() ? null : validation,
        notices);
  }

  /** The text for training; for data that is only measured, that text. */
  public CorpusStream main() {
    return training;
  }

  /** Files that are for validation beside {@link #main}; null if there are none. */
  public @Nullable CorpusStream validation() {
    return validation;
  }

  /** Whether everything at the path is plain text of one split. */
  boolean isPlain() {
    return training.files().size() == all.files().size() && training.isPlain();
  }

  /** Lines that say which file is what; none if all are used alike. */
  public List<Notice> notices() {
    return notices;
  }

  @Override
  public void close() throws UnreadableDataException {
    all.close();
  }
}
