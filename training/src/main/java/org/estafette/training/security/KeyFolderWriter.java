package org.estafette.training.security;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import org.apache.commons.io.file.PathUtils;
import org.estafette.platform.OwnerOnly;
import org.estafette.platform.Platform;
import org.estafette.platform.PlatformFiles;
import org.estafette.training.config.setting.ConfigException;

/**
 * Writes key folders. Other users can never read a file, not even briefly. A new folder appears
 * complete or not at all; in an existing folder each file is replaced atomically.
 */
final class KeyFolderWriter {
  private static final PlatformFiles FILES = Platform.current().files();
  private static final OwnerOnly OWNER_ONLY = Platform.current().ownerOnly();

  private KeyFolderWriter() {}

  /**
   * @param files contents by name inside the folder, replaced in this order
   * @param forceEffect effect of {@code force}, for the message
   * @throws ConfigException if the folder exists and {@code force} is not set
   */
  static void write(Path folder, Map<String, String> files, boolean force, String forceEffect)
      throws IOException {
    Path target = folder.toAbsolutePath().normalize();
    Path parent = target.getParent();
    if (parent == null) {
      throw new ConfigException(folder + " cannot hold keys (expected a dedicated folder)");
    }
    if (!force && !isFree(target)) {
      throw alreadyExists(folder, forceEffect);
    }
    Files.createDirectories(parent);
    Path staging = OWNER_ONLY.createTempFolder(parent, ".keys-");
    try {
      for (Map.Entry<String, String> file : files.entrySet()) {
        write(staging.resolve(file.getKey()), file.getValue());
      }
      if (isFree(target)) {
        try {
          // Can replace an empty folder, but never one with files.
          FILES.replace(staging, target);
        } catch (FileSystemException e) {
          if (isFree(target)) {
            throw e;
          }
          ConfigException taken = alreadyExists(folder, forceEffect);
          taken.addSuppressed(e);
          throw taken;
        }
      } else {
        replace(staging, target, files.keySet());
      }
      sync(parent);
    } finally {
      SecretFiles.delete(staging);
    }
  }

  private static ConfigException alreadyExists(Path folder, String forceEffect) {
    return new ConfigException(
        folder + " already exists (expected a new folder; --force " + forceEffect + ")");
  }

  static boolean isFree(Path target) throws IOException {
    return !Files.exists(target, LinkOption.NOFOLLOW_LINKS)
        || (Files.isDirectory(target) && PathUtils.isEmptyDirectory(target));
  }

  static void write(Path file, String content) throws IOException {
    Path parent = file.getParent();
    if (parent != null && !Files.exists(parent)) {
      OWNER_ONLY.createFolder(parent);
    }
    try (FileChannel out = OWNER_ONLY.createFile(file, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    }
  }

  /** Replaces each file atomically; other files in the folder are kept. */
  private static void replace(Path staging, Path target, Set<String> names) throws IOException {
    if (!Files.isDirectory(target)) {
      throw new ConfigException(
          target + " is not a folder (expected a folder, or a path that does not exist yet)");
    }
    OWNER_ONLY.restrict(target);
    for (String name : names) {
      Path destination = target.resolve(name);
      Path parent = destination.getParent();
      if (parent != null && !Files.exists(parent)) {
        OWNER_ONLY.createFolder(parent);
      }
      FILES.replace(staging.resolve(name), destination);
    }
    sync(target);
  }

  private static void sync(Path folder) throws IOException {
    try {
      FILES.syncFolder(folder);
    } catch (FileSystemException e) {
      // Some file systems cannot sync folders; the files themselves have been synced.
    }
  }
}
