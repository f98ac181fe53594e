package org.estafette.format.data.folder;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.Records;
import org.estafette.format.data.file.TextDecoder;

/**
 * Decides what the files of a folder or zip are. A data set has splits, and files that only
 * describe it. In any other folder, such as one of source code, a {@code test} folder, a README and
 * a {@code package.json} are text like the rest.
 */
public final class FolderLayout {
  /** Files that describe a data set, and what {@code datasets} caches beside it. */
  private static final Pattern DESCRIPTION =
      Pattern.compile(
          "(readme|licen[cs]e)(\\.(md|txt|rst))?|(config|state|dataset_(infos?|dict))\\.json"
              + "|dummy_data\\.zip|cache-.*\\.arrow");

  private static final Set<String> TEXTS = Set.of("txt", "text", "raw", "tokens");

  /** Large files that are no text, and should not decide what kind of folder this is. */
  private static final Set<String> BINARY =
      Set.of(
          "bin",
          "gif",
          "jpeg",
          "jpg",
          "mp3",
          "mp4",
          "npy",
          "pdf",
          "pkl",
          "png",
          "pt",
          "pth",
          "safetensors",
          "tar",
          "wav",
          "webp",
          "xlsx",
          "zip");

  private enum Content {
    /** Records, or what its name promises to be records. */
    RECORDS,
    /** JSON or CSV with several records, but without the text field. */
    OTHER_RECORDS,
    /** JSON or CSV with at most one record and without the text field, such as settings. */
    SETTINGS,
    /** JSON or CSV that cannot be parsed. */
    DAMAGED,
    /** Text in a file whose name says so. */
    TEXT,
    /** Any other file, such as source code. */
    OTHER
  }

  private final List<DocumentCandidate> all;

  /** The files that may be data. */
  private final List<DocumentCandidate> files;

  private final Map<String, Content> contents = new HashMap<>();
  private final long size;
  private final boolean dataSet;

  /** Reads the beginning of each JSON and CSV file. */
  public FolderLayout(List<DocumentCandidate> all, FileOptions options) {
    this.all = all;
    this.files = all.stream().filter(FolderLayout::mayBeData).toList();
    for (DocumentCandidate file : files) {
      contents.put(file.name(), content(file, options));
    }
    this.size = size(file -> true);
    this.dataSet =
        !files.isEmpty()
            && (files.stream().noneMatch(file -> holds(file, Content.OTHER))
                || isMost(file -> holds(file, Content.RECORDS, Content.OTHER_RECORDS))
                || hasSplitsOfText());
  }

  public DataFile format(DocumentCandidate file) {
    boolean records =
        dataSet
            ? !holds(file, Content.TEXT, Content.OTHER)
            : holds(file, Content.RECORDS, Content.OTHER_RECORDS);
    return records ? DataFile.named(file.name()) : DataFile.TEXT;
  }

  public SplitFiles splits() {
    List<String> names = DocumentCandidate.names(all);
    if (!dataSet) {
      return new SplitFiles(names, List.of(), List.of(), List.of());
    }
    boolean mostlyRecords = isMost(file -> !holds(file, Content.TEXT, Content.OTHER));
    // Where most lack the text field, reading them says which fields there are.
    boolean wrongField =
        isMost(file -> holds(file, Content.OTHER_RECORDS))
            || files.stream()
                .allMatch(file -> holds(file, Content.OTHER_RECORDS, Content.SETTINGS));
    List<String> data =
        DocumentCandidate.names(
            files.stream()
                .filter(file -> wrongField || !isStray(file))
                .filter(file ->
                    !holds(file, Content.OTHER)
                        || isInSplitFolder(file)
                        || DataFile.extension(file.name()).equals("md"))
                .toList());
    // Among a thousand books, "training dogs.txt" is a title.
    Map<String, Split> splits =
        new HashMap<>(mostlyRecords || hasSplitsOfText() ? Split.of(data) : Map.of());
    if (!splits.containsValue(Split.TRAINING)) {
      if (splits.size() == data.size() && Set.copyOf(splits.values()).size() == 1) {
        // A folder with a single split was chosen on purpose.
        splits.clear();
      }
      data.forEach(name -> splits.putIfAbsent(name, Split.TRAINING));
    }
    return SplitFiles.of(names, splits);
  }

  /** Whether a file lacks the text field, and its name does not claim that it is data. */
  private boolean isStray(DocumentCandidate file) {
    return holds(file, Content.SETTINGS)
        || (holds(file, Content.OTHER_RECORDS) && Split.in(file.name()).isEmpty());
  }

  /** Whether most text is in files that are named after splits, and one of them is for training. */
  private boolean hasSplitsOfText() {
    Map<String, Split> splits =
        Split.of(
            DocumentCandidate.names(
                files.stream().filter(f -> holds(f, Content.TEXT) || isInSplitFolder(f)).toList()));
    return splits.containsValue(Split.TRAINING) && isMost(file -> splits.containsKey(file.name()));
  }

  private static boolean isInSplitFolder(DocumentCandidate file) {
    int slash = file.name().indexOf('/');
    return slash > 0 && Split.isWord(file.name().substring(0, slash));
  }

  private boolean holds(DocumentCandidate file, Content... any) {
    return List.of(any).contains(contents.getOrDefault(file.name(), Content.OTHER));
  }

  private boolean isMost(Predicate<DocumentCandidate> which) {
    return 2 * size(which) >= size;
  }

  private long size(Predicate<DocumentCandidate> which) {
    return files.stream().filter(which).mapToLong(DocumentCandidate::size).sum();
  }

  private static boolean mayBeData(DocumentCandidate file) {
    return file.size() > 0
        && !isDescription(file.name())
        && !BINARY.contains(DataFile.extension(file.name()));
  }

  public static boolean isDescription(String path) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    return DESCRIPTION.matcher(name.toLowerCase(Locale.ROOT)).matches();
  }

  public static boolean isText(String path) {
    return TEXTS.contains(DataFile.extension(path));
  }

  private static Content content(DocumentCandidate file, FileOptions options) {
    String field = options.field();
    DataFile format = DataFile.named(file.name());
    String extension = DataFile.extension(file.name());
    if (format == DataFile.TEXT || (field.isEmpty() && format.isText())) {
      return isText(file.name()) ? Content.TEXT : Content.OTHER;
    }
    if (format != DataFile.CSV && !extension.equals("json")) {
      return Content.RECORDS;
    }
    try (InputStream in = DataFile.unpacked(file.stream(), true);
        Records records =
            format.open(
                file.name(),
                in,
                TextDecoder.charset(options.encoding()),
                options.csv(),
                Set.of(field),
                false)) {
      int count = 0;
      while (count < Records.MAX_WITHOUT_TEXT && records.next()) {
        count++;
        if (records.text(field) != null) {
          return Content.RECORDS;
        }
      }
      return count > 1 ? Content.OTHER_RECORDS : Content.SETTINGS;
    } catch (IOException e) {
      return Content.DAMAGED; // In a data set, reading it will fail in the same way and report it.
    }
  }
}
