package org.estafette.format.data.folder;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.format.data.file.CsvForm;
import org.estafette.format.data.file.TextDecoder;

/**
 * How files are read.
 *
 * @param field the record field that holds the text; empty to read JSON and CSV as plain text
 * @param encoding of texts without a byte-order mark, as for {@link TextDecoder}
 * @param excluded absolute paths of files and folders that are left out
 * @param byNames whether splits, tables, Arrow and zstd are recognised
 * @param skipsRuns whether the folders of runs are left out
 */
public record FileOptions(
    String field,
    String encoding,
    Set<Path> excluded,
    boolean byNames,
    CsvForm.Rules csv,
    boolean skipsRuns) {
  public FileOptions without(List<Path> paths) {
    Set<Path> more = new HashSet<>(excluded);
    paths.forEach(path -> more.add(path.toAbsolutePath().normalize()));
    return new FileOptions(field, encoding, more, byNames, csv, skipsRuns);
  }
}
