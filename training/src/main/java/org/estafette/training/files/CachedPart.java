package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.cache.CacheEntry;
import org.estafette.cache.CacheKind;
import org.estafette.cache.CacheLock;
import org.estafette.platform.Flock;

/**
 * The folder of one part in the {@link FileCache}. A file appears in {@code content} only after it
 * was checked, and grows in {@code partial} until then.
 */
record CachedPart(Path folder) {
  CacheEntry entry() {
    return new CacheEntry(CacheKind.FETCHED, folder);
  }

  /** The file or folder that a configuration can point to. */
  Path root(ListedPart part) {
    return folder.resolve("content").resolve(part.name());
  }

  Path partial(int index) {
    return folder.resolve("partial").resolve(Integer.toString(index));
  }

  private Path stampNote() {
    return folder.resolve("complete");
  }

  /** Whether all files were checked, and have not been touched since. */
  boolean isComplete(ListedPart part) {
    try {
      return Files.readString(stampNote()).equals(stamp(part));
    } catch (IOException e) {
      return false;
    }
  }

  void markComplete(ListedPart part) throws IOException {
    Files.writeString(stampNote(), stamp(part));
  }

  private String stamp(ListedPart part) throws IOException {
    return LocalFiles.of(root(part), part.files().stream().map(ListedFile::name).toList()).stamp();
  }

  /** Waits until no other node writes to it. */
  Flock lockForWriting(Runnable waiting) throws IOException {
    return CacheLock.await(folder.resolve("lock"), waiting);
  }

  /** The bytes of the part that have arrived. */
  long fetchedBytes() {
    return entry().writtenBytes();
  }
}
