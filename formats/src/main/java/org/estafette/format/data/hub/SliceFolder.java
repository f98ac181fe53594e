package org.estafette.format.data.hub;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.cache.CacheFiles;
import org.estafette.format.ModelFileException;
import org.estafette.format.data.file.Phrases;
import org.estafette.notice.Texts;

/**
 * Saves slices of a data set as files of their own. Readers and nodes then need not know of slices,
 * and a node is sent no other records.
 */
final class SliceFolder {
  private final HubSubset subset;
  private final Path folder;
  private int written;

  private SliceFolder(HubSubset subset, Path folder) {
    this.subset = subset;
    this.folder = folder;
  }

  /**
   * The folder in the cache, which is written unless it is there.
   *
   * @param role the folder within it that gets the files
   */
  static Path of(HubSubset subset, List<SplitSlice> slices, String role) throws IOException {
    List<Object> key = new ArrayList<>(List.of(role));
    for (SplitSlice slice : slices) {
      key.addAll(List.of(subset.filesOf(slice.split()), slice.from(), slice.to(), slice.unit()));
    }
    CacheFiles.Writer content =
        into -> {
          SliceFolder all = new SliceFolder(subset, Files.createDirectory(into.resolve(role)));
          for (SplitSlice slice : slices) {
            all.write(slice);
          }
        };
    return subset.files().derivedFolder(key, content);
  }

  /** Fetches no file beyond the end of the slice, unless the records must be counted. */
  private void write(SplitSlice slice) throws IOException {
    List<String> files = subset.filesOf(slice.split());
    long count = slice.needsCount() ? count(files) : Long.MAX_VALUE;
    long start = slice.start(count);
    long end = slice.end(count);
    long before = 0;
    for (int i = 0; i < files.size() && before < end && start < end; i++) {
      before += copy(files.get(i), Math.max(0, start - before), end - before);
    }
    if (before <= start) {
      String size = Phrases.count(slice.needsCount() ? count : before, "record");
      throw ModelFileException.formatted(
          "the slice of %s is empty (expected a start before its end%s)",
          slice.split(), slice.needsCount() || start < end ? ", within the split's " + size : "");
    }
  }

  private long count(List<String> files) throws IOException {
    long count = 0;
    for (String file : files) {
      count += RecordCopier.count(subset.files().fetch(file));
    }
    return count;
  }

  private long copy(String file, long from, long to) throws IOException {
    Path copy = folder.resolve(Texts.format("slice-%05d%s", written++, RecordCopier.ending(file)));
    long read;
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(copy))) {
      read = RecordCopier.copy(subset.files().fetch(file), from, to, out);
    }
    if (read <= from) {
      Files.delete(copy);
    }
    return read;
  }
}
