package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.estafette.format.model.KnownDigests;
import org.estafette.platform.FileVersion;
import org.jspecify.annotations.Nullable;

/** The files of a part as they were listed on this disk, below a folder or as a single file. */
record LocalFiles(Path root, List<File> files) {
  /**
   * @param name below the root; empty for the root itself
   * @param settled whether the next write was sure to make another version, when it was listed
   * @param recorded its piece in the run's manifest; null if that is not known, or it has several
   */
  record File(
      String name, Path path, FileVersion version, boolean settled, @Nullable DataPiece recorded) {

    /** Reads the file only if the manifest does not know this version of it. */
    private String digest(LongConsumer progress) throws IOException {
      if (recorded != null
          && settled
          && recorded.version().equals(PieceDigests.Range.whole(this).version())) {
        progress.accept(version.size());
        return recorded.sha256();
      }
      String digest = KnownDigests.of(path, progress);
      return recorded == null || recorded.sha256().equals(digest) ? digest : "";
    }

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
      files.add(new File(name, path, version, version.isSettled(), null));
    }
    return new LocalFiles(root, files);
  }

  /** The same files with the digests that a run's manifest has for them, which they must have. */
  LocalFiles recordedIn(DataManifest manifest, Part part) {
    Map<String, DataPiece> whole = new HashMap<>();
    for (DataPiece piece : manifest.pieces()) {
      if (piece.part().equals(part.key) && piece.offset() == 0 && !piece.sha256().isEmpty()) {
        whole.put(piece.name(), piece);
      }
    }
    List<File> known = new ArrayList<>();
    for (File file : files) {
      DataPiece piece = whole.get(nameOf(file));
      boolean all = piece != null && piece.bytes() == file.version().size();
      known.add(
          new File(file.name(), file.path(), file.version(), file.settled(), all ? piece : null));
    }
    return new LocalFiles(root, known);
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
      String digest = file.isUnchanged() ? file.digest(progress) : "";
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
