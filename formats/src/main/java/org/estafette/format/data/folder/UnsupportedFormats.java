package org.estafette.format.data.folder;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.format.GitLfs;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.UnreadableDataException;

/** Names data that cannot be read as it is, and the way out. */
public final class UnsupportedFormats {
  private static final String PACKED = "(expected gzip, zstd or a zip): unpack it first";

  private static final Map<String, String> REASONS =
      Map.of(
          "xz", "is compressed with xz " + PACKED,
          "bz2", "is compressed with bzip2 " + PACKED,
          "lz4", "is compressed with LZ4 " + PACKED,
          "7z", "is a 7-Zip archive " + PACKED,
          "tar", "is a tar archive " + PACKED,
          "tgz", "is a tar archive " + PACKED,
          "xlsx", "is an Excel workbook: save it as CSV",
          "npy", "is a NumPy array: save its tokens with astype('uint32').tofile('train.bin')");

  private UnsupportedFormats() {}

  /** Refuses data that consists mostly of such files. */
  public static void check(Path path, List<DocumentCandidate> files)
      throws UnreadableDataException {
    long all = files.stream().mapToLong(DocumentCandidate::size).sum();
    long packedData = 0;
    String first = "";
    for (DocumentCandidate file : files) {
      String extension = DataFile.extension(file.name());
      String reason = REASONS.get(extension);
      if (reason != null && (files.size() == 1 || isPackedData(file.name(), extension))) {
        packedData += file.size();
        first = first.isEmpty() ? file.name() + " " + reason : first;
      }
    }
    if (!first.isEmpty() && 2 * packedData >= all) {
      throw new UnreadableDataException(path.toString(), first);
    }
  }

  /** Why a file cannot be read and what to do, as the rest of a sentence about it. */
  public static String reason(String name) {
    String extension = DataFile.extension(name);
    return switch (extension) {
      case "bin", "ds", "npy" ->
          "is no text: if it holds tokens, unpack it, and give it with --tokenizer";
      case "txt" -> "has zero bytes: if it is UTF-16, save it as UTF-8, or set data.encoding";
      case "zip", "npz" -> "is an archive: unpack it first";
      case "pdf", "doc", "docx", "epub", "odt" -> "is no plain text: extract its text first";
      default ->
          REASONS.getOrDefault(
              extension,
              "has an unknown format (expected text, JSON, CSV, Parquet, Arrow or token files):"
                  + " save its text as JSON lines, or its tokens with numpy.save");
    };
  }

  /** Whether the name is like {@code train.jsonl.xz}. */
  private static boolean isPackedData(String name, String extension) {
    String inner = name.substring(0, name.length() - extension.length() - 1);
    return DataFile.named(inner) != DataFile.TEXT || DataFile.extension(inner).equals("txt");
  }

  /**
   * Refuses the placeholder that Git leaves where a large file was not downloaded.
   *
   * @param label names the file in the message
   */
  public static void checkDownloaded(String label, long size, StreamReader.Opener file)
      throws UnreadableDataException {
    if (size >= GitLfs.MAX_BYTES) {
      return;
    }
    try (InputStream in = file.open()) {
      if (GitLfs.isPointer(in.readAllBytes())) {
        throw new UnreadableDataException(
            label, "it is a Git LFS pointer, not the data: run git lfs pull in its repository");
      }
    } catch (IOException e) {
      throw UnreadableDataException.wrap(label, 0, e);
    }
  }
}
