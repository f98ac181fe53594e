package org.estafette.format;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Recognizes what a clone without Git LFS leaves in place of a large file. */
public final class GitLfs {
  /** The specification's limit for a pointer. */
  public static final int MAX_BYTES = 1024;

  private GitLfs() {}

  /**
   * Refuses a pointer; a missing file passes.
   *
   * @throws ModelFileException if the file is a pointer
   */
  public static void refusePointer(Path file) throws IOException {
    if (Files.isRegularFile(file)
        && Files.size(file) < MAX_BYTES
        && isPointer(Files.readAllBytes(file))) {
      throw new ModelFileException(
          file
              + " is a Git LFS pointer (expected the file that it stands for); run `git lfs pull`"
              + " in its folder");
    }
  }

  public static boolean isPointer(byte[] content) {
    return new String(content, StandardCharsets.ISO_8859_1).startsWith("version https://git-lfs");
  }
}
