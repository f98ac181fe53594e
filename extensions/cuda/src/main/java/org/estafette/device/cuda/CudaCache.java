package org.estafette.device.cuda;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.UserCache;
import org.jspecify.annotations.Nullable;

/**
 * A cache of compiled kernels in the user's cache folder. Entries are written under a temporary
 * name and renamed, and have a checksum; damaged entries are ignored.
 */
final class CudaCache {
  private static final int CHECKSUM = Long.BYTES;

  private final Path folder;

  CudaCache(Path folder) {
    this.folder = folder;
  }

  /** {@code $XDG_CACHE_HOME/estafette/cuda}, or the folder set with {@code -Destafette.cache}. */
  static Path folder() {
    return UserCache.programs().resolve(CudaFolder.NAME);
  }

  /** An entry's content; null if it does not exist or is damaged. */
  byte @Nullable [] get(String entry) {
    Path file = folder.resolve(entry);
    try {
      if (!Files.isRegularFile(file)) {
        return null;
      }
      byte[] all = Files.readAllBytes(file);
      if (all.length <= CHECKSUM) {
        return null;
      }
      // The cache sees the last use of a driver's kernels in the folders of its compilers.
      Path below = folder.relativize(file);
      CacheFiles.touch(folder.resolve(below.subpath(0, Math.min(2, below.getNameCount()))));
      byte[] content = Arrays.copyOfRange(all, CHECKSUM, all.length);
      return Arrays.equals(checksum(content), 0, CHECKSUM, all, 0, CHECKSUM) ? content : null;
    } catch (IOException e) {
      return null; // Compiled again.
    }
  }

  /**
   * Stores an entry. Failures only mean that the kernels are compiled again next time.
   *
   * @return whether the entry was stored
   */
  boolean put(String entry, byte[] content) {
    byte[] all =
        ByteBuffer.allocate(CHECKSUM + content.length).put(checksum(content)).put(content).array();
    try {
      CacheFiles.write(folder.resolve(entry), part -> Files.write(part, all));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static byte[] checksum(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content);
    long mixed = crc.getValue() << 32 | content.length;
    return ByteBuffer.allocate(CHECKSUM).order(ByteOrder.LITTLE_ENDIAN).putLong(mixed).array();
  }
}
