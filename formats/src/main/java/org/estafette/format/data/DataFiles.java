package org.estafette.format.data;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.RowProvider;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.format.data.folder.FolderLayout;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.data.folder.SourceNames;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.SplitUse;

/**
 * Says which files of a folder a run reads. A copy of the folder with only these gives the same
 * data. Their names are paths below the folder, with slashes.
 */
public final class DataFiles {

  private DataFiles() {}

  /** Several paths or names as the option "path" of a request. */
  public static String joined(List<String> paths) {
    return TextRequest.joined(paths);
  }

  /** The reverse of {@link #joined}; for the default data, one empty path. */
  public static List<String> paths(String joined) {
    return TextRequest.paths(joined);
  }

  /** The files in the folder {@code data.path}. For a user's own kind of data, these are all. */
  public static List<String> ofTraining(
      DatasetProvider provider, DatasetRequest request, Path folder) throws IOException {
    return provider instanceof FileProvider known
        ? known.files(request, folder)
        : all(request, folder);
  }

  static List<String> all(DatasetRequest request, Path folder) throws IOException {
    Set<Path> output = Set.of(Path.of(request.folder()).toAbsolutePath().normalize());
    return DocumentCandidate.names(FolderScanner.withoutRuns(folder, output).candidates());
  }

  /** The files in the folder {@code data.validation}. */
  public static List<String> ofValidation(DatasetRequest request, Path folder) throws IOException {
    return TextProvider.files(request, folder, true);
  }

  /**
   * Those of a folder's listed files of which only the names matter, such as a test split that
   * keeps the folder a data set.
   *
   * @param validation whether the folder is data.validation, not data.path
   */
  public static List<String> unread(
      DatasetProvider provider, DatasetRequest request, Path folder, boolean validation)
      throws IOException {
    return provider instanceof TextProvider
        ? TextProvider.unread(request, folder, validation)
        : List.of();
  }

  /**
   * Whether a run uses all that is in its listed files, as far as anybody but its own class can
   * know. Of text, chats and rows it uses only what a {@link SampleFile} holds.
   *
   * @param path the first in {@code data.path}
   */
  public static boolean usesWholeFiles(DatasetProvider provider, DatasetRequest request, Path path)
      throws IOException {
    return !(provider instanceof FileProvider known) || known.usesWholeFiles(request, path);
  }

  /** Whether a provider makes its data up, and so ignores {@code data.path}. */
  public static boolean isGenerated(DatasetProvider provider) {
    return provider.methodInfo().name().equals("process")
        || (provider instanceof RowProvider && !(provider instanceof FileProvider));
  }

  /** False if {@code data.validation} is a share, or the data has no such key. */
  public static boolean hasValidation(DatasetProvider provider, DatasetRequest request) {
    return provider.methodInfo().options().contains(TextRequest.VALIDATION)
        && TextRequest.validationLocation(request) != null;
  }

  /** Whether a value of {@code data.validation} is a share, and not a path. */
  public static boolean isShare(String validation) {
    return TextRequest.SHARE.read(validation) != null;
  }

  public static boolean isStreamed(String stream) {
    return TextRequest.isStreamed(stream);
  }

  /** Whether each path of text has validation or test files, which a run does not train on. */
  public static boolean hasHeldOutFiles(DatasetRequest request) throws IOException {
    return TextProvider.hasHeldOutFiles(request);
  }

  /**
   * The files of the splits in use. Whether a folder is a data set depends on all that is in it, so
   * the others stay if these would be read differently without them.
   */
  static List<String> used(Path folder, FileOptions options, SplitUse use)
      throws UnreadableDataException {
    List<DocumentCandidate> all = FolderScanner.of(folder, options).candidates();
    return DocumentCandidate.names(used(all, options, use, false));
  }

  /** Those of the {@link #used} files that may be empty. */
  static List<String> unread(Path folder, FileOptions options, SplitUse use)
      throws UnreadableDataException {
    List<DocumentCandidate> all = FolderScanner.of(folder, options).candidates();
    return DocumentCandidate.names(
        used(all, options, use, true).stream().filter(file -> file.size() == 0).toList());
  }

  /**
   * The files of the splits in use, of any list of files.
   *
   * @param emptied whether the others may stay as empty files, where that is enough
   */
  private static List<DocumentCandidate> used(
      List<DocumentCandidate> all, FileOptions options, SplitUse use, boolean emptied) {
    if (!options.byNames()) {
      return all;
    }
    FolderLayout whole = new FolderLayout(all, options);
    SplitFiles before = whole.splits().usedFor(use);
    Set<String> used = new HashSet<>(before.training());
    used.addAll(before.validation());
    if (used.size() == all.size()) {
      return all;
    }
    List<DocumentCandidate> some = all.stream().filter(f -> used.contains(f.name())).toList();
    List<DocumentCandidate> padded =
        all.stream().map(f -> used.contains(f.name()) ? f : empty(f)).toList();
    for (List<DocumentCandidate> copy : emptied ? List.of(some, padded) : List.of(some)) {
      FolderLayout part = new FolderLayout(copy, options);
      SplitFiles after = part.splits().usedFor(use);
      // A folder with nothing but plain text for training is read by another reader.
      boolean plain =
          after.training().size() == copy.size()
              && copy.stream().allMatch(file -> part.format(file) == DataFile.TEXT);
      if (!plain
          && before.training().equals(after.training())
          && before.validation().equals(after.validation())
          && some.stream().allMatch(file -> whole.format(file) == part.format(file))
          && sources(all, some) == sources(copy, some)) {
        return copy;
      }
    }
    return all;
  }

  private static DocumentCandidate empty(DocumentCandidate file) {
    return new DocumentCandidate(
        file.name(), 0, file.changed(), () -> new byte[0], InputStream::nullInputStream);
  }

  /** Into how many sources some files of a folder fall. */
  private static long sources(List<DocumentCandidate> folder, List<DocumentCandidate> some) {
    SourceNames sources = SourceNames.of("", folder);
    return some.stream().map(file -> sources.of(file.name())).distinct().count();
  }
}
