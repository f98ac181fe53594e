package org.estafette.format.data;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.ZipScanner;
import org.jspecify.annotations.Nullable;

/** What a run reads of a zip. A zip with only that gives the same data. */
public final class ZipExcerpt implements AutoCloseable {
  /** The same entries always give the same bytes, which nodes then find in their caches. */
  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private final ZipScanner zip;
  private final List<DocumentCandidate> entries;

  private ZipExcerpt(ZipScanner zip, List<DocumentCandidate> entries) {
    this.zip = zip;
    this.entries = entries;
  }

  /**
   * Chooses the entries.
   *
   * @param validation whether the file is data.validation, not data.path
   * @return null if the file is not read as a zip of text
   */
  public static @Nullable ZipExcerpt of(
      DatasetProvider provider, DatasetRequest request, Path file, boolean validation)
      throws IOException {
    if (!(provider instanceof TextProvider)
        || !Files.isRegularFile(file)
        || !DataPaths.isZip(file)) {
      return null;
    }
    ZipScanner zip = ZipScanner.open(file);
    try {
      return new ZipExcerpt(zip, TextProvider.entries(request, zip, validation));
    } catch (RuntimeException e) {
      zip.close();
      throw e;
    }
  }

  /** The names of its entries, with slashes. */
  public List<String> names() {
    return DocumentCandidate.names(entries);
  }

  /** Whether the zip holds nothing else. */
  public boolean isWhole() {
    return zip.candidates(true).stream()
        .map(DocumentCandidate::size)
        .toList()
        .equals(entries.stream().map(DocumentCandidate::size).toList());
  }

  /** Writes it as a zip. */
  public void write(Path file) throws IOException {
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.setLevel(Deflater.BEST_SPEED); // A node is waiting.
      for (DocumentCandidate entry : entries) {
        ZipEntry copy = new ZipEntry(entry.name());
        copy.setTimeLocal(TIME);
        out.putNextEntry(copy);
        try (InputStream in = entry.stream().open()) {
          in.transferTo(out);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    zip.close();
  }
}
