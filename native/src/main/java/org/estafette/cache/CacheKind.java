package org.estafette.cache;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/** What an entry holds. Only what has the names given here is ours, and is ever deleted. */
public enum CacheKind {
  /** Files of a run, which a node has fetched from its coordinator. */
  FETCHED("[0-9a-f]{32}", "content|partial|tokens"),
  /** A model in another format. */
  BASE("[0-9a-f]{32}\\.(float32|float16|bfloat16|q\\d\\w*)", ""),
  /** Tokenized text. */
  TOKENS("[0-9a-f]{20}", "(training|validation|blocks)\\.bin|info\\.json"),
  /** Native libraries from a jar. */
  LIBRARY(
      "(onednn-\\d|openblas-bytedeco|tokenizers-\\d)[\\w.-]*",
      ".+\\.(so[.\\d]*|dylib|dll)(\\.part-[0-9a-f-]+)?|part-\\d+\\.tmp"),
  /**
   * The kernels that were compiled for one GPU driver. Their {@link DeviceFolder} knows the
   * compilers.
   */
  KERNELS("driver-\\d+", ".+"),
  /** A class archive, which the launcher writes. */
  CLASSES("classes-.+\\.jsa", ""),
  /** A Python with PyTorch. The user has asked for it, so it stands outside of the bound. */
  ENGINE("torch-[a-z0-9]+-[0-9a-f]{8}", "complete|downloads|python|setup|venv"),

  /** Results of checks. They are tiny and slow to get again, so they never make room. */
  CHECKS("digests|jdks|proofs", "[0-9a-f]{32,64}");

  /** A larger file is not the result of a check. */
  private static final int CHECK_BYTES = 4096;

  private final Pattern entry;
  private final Pattern content;

  /**
   * @param content the names in an entry's folder; empty if the entry is a file
   */
  CacheKind(String entry, String content) {
    this.entry = Pattern.compile(entry);
    this.content = Pattern.compile(content);
  }

  boolean isEntry(String name) {
    return entry.matcher(name).matches();
  }

  boolean isFolder() {
    return !content.pattern().isEmpty();
  }

  /** Whether something in an entry's folder has the name and the form of what we write there. */
  boolean isContent(Path folder, Path child) {
    return content.matcher(CacheFiles.name(child)).matches()
        && switch (this) {
          case FETCHED, ENGINE -> true;
          case KERNELS ->
              DeviceFolders.around(folder)
                  .filter(f -> f.isCompiler(CacheFiles.name(child)))
                  .isPresent();
          case CHECKS ->
              Files.isRegularFile(child, NOFOLLOW_LINKS)
                  && CacheFiles.bytesBelow(child) <= CHECK_BYTES;
          default -> Files.isRegularFile(child, NOFOLLOW_LINKS);
        };
  }

  /** Whether {@link CacheFiles#makeOnce} makes it, with a lock and a part beside it. */
  boolean isMadeOnce() {
    return this == BASE || this == TOKENS;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
