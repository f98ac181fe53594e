package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.estafette.format.model.KnownDigests;
import org.estafette.platform.FileVersion;

/**
 * The files of a part on this disk, as they were when they were listed.
 *
 * @param root a folder, or the part's only file
 */
record LocalFiles(Path root, List<File> files) {
  /**
   * @param name below the root; empty for the root itself
   */
  record File(String name, Path path, FileVersion version) {
    boolean isUnchanged() {
      try {
        return version.equals(FileVersion.of(path));
      } catch (IOException e) {
        return false;
      }
    }
  }

  /** Thrown if a file is not as it was listed. */
  static final class ChangedException extends IOException {
    private static final long serialVersionUID = 1L;

    final String name;

    ChangedException(String name) {
      super(name + " changed while it was being read");
      this.name = name;
    }
  }

  static LocalFiles of(Path root, List<String> names) throws IOException {
    List<File> files = new ArrayList<>();
    for (String name : names.stream().sorted().toList()) {
      Path path = root.resolve(name);
      FileVersion version = FileVersion.of(path);
      if (!Files.isRegularFile(path)) {
        throw new IOException(path + " is no ordinary file");
      }
      files.add(new File(name, path, version));
    }
    return new LocalFiles(root, files);
  }

  long bytes() {
    return files.stream().mapToLong(file -> file.version().size()).sum();
  }

  /** The name of the root, without its path. */
  String name() {
    Path name = root.toAbsolutePath().normalize().getFileName();
    return name == null ? "root" : name.toString();
  }

  /** What messages call a file. */
  String nameOf(File file) {
    return file.name().isEmpty() ? name() : file.name();
  }

  /** Equal only for the very same files, untouched. It takes no reading, unlike a digest. */
  String stamp() throws IOException {
    List<String> lines = new ArrayList<>(List.of(root.toRealPath().toString()));
    files.forEach(file -> lines.add(file.name() + "\t" + file.version()));
    return KnownDigests.ofLines(lines);
  }

  /**
   * The files with their digests. Those of large files are computed once.
   *
   * @param progress is told of bytes that are done
   */
  List<ListedFile> read(LongConsumer progress) throws IOException {
    List<ListedFile> listed = new ArrayList<>();
    for (File file : files) {
      String digest = file.isUnchanged() ? KnownDigests.of(file.path(), progress) : "";
      if (digest.isEmpty() || !file.isUnchanged()) {
        throw new ChangedException(nameOf(file));
      }
      listed.add(new ListedFile(file.name(), file.version().size(), digest));
    }
    return listed;
  }

  /** The digest of the whole. It is remembered, so many small files are not read again either. */
  String digest(LongConsumer progress) throws IOException {
    String stamp = stamp();
    String digest = KnownDigests.recall(stamp);
    if (digest.isEmpty()) {
      boolean keep =
          bytes() >= KnownDigests.LARGE && files.stream().allMatch(f -> f.version().isSettled());
      digest = ListedPart.digest(read(progress));
      if (keep) {
        KnownDigests.remember(stamp, digest);
      }
    }
    return digest;
  }
}
