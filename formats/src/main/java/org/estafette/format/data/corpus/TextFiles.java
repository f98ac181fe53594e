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

/**
 * The files at a path that hold text for training and for validation.
 *
 * @param main the text for training; for data that is only measured, that text
 * @param validation the files for validation beside {@code main}; null if there are none
 * @param notices say which file is what; none if all are used alike
 */
public record TextFiles(
    CorpusStream all, CorpusStream main, @Nullable CorpusStream validation, List<Notice> notices)
    implements AutoCloseable {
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

  /** Whether everything at the path is plain text of one split. */
  boolean isPlain() {
    return main.files().size() == all.files().size() && main.isPlain();
  }

  @Override
  public void close() throws UnreadableDataException {
    all.close();
  }
}
