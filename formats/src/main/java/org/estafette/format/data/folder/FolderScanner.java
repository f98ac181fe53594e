package org.estafette.format.data.folder;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Notice;

/** Lists the files below a folder. */
public final class FolderScanner extends SimpleFileVisitor<Path> {
  /** Folders with generated or third-party files. */
  private static final Set<String> SKIPPED = Set.of("node_modules", "__pycache__", "__MACOSX");

  /**
   * The file that marks a folder in which a run keeps its keys and results. Such a folder is never
   * data, whatever else has been deleted in it.
   */
  public static final String RUN_MARK = ".estafette-run";

  private final Path root;
  private final boolean links;
  private final Set<Path> excluded;
  private final boolean skipsRuns;
  private final List<DocumentCandidate> found = new ArrayList<>();
  private final List<Notice> notices = new ArrayList<>();

  private FolderScanner(Path root, boolean links, Set<Path> excluded, boolean skipsRuns) {
    this.skipsRuns = skipsRuns;
    this.root = root;
    this.links = links;
    this.excluded = excluded;
  }

  /**
   * Lists the files.
   *
   * @param links whether symbolic links are followed
   * @param excluded absolute paths of files and folders below the root that are left out
   */
  public static FolderScanner of(Path root, boolean links, Set<Path> excluded)
      throws UnreadableDataException {
    return new FolderScanner(root, links, excluded, false).walk();
  }

  public static FolderScanner of(Path root, FileOptions options) throws UnreadableDataException {
    return new FolderScanner(root, true, options.excluded(), options.skipsRuns()).walk();
  }

  /** Lists the files, except those that runs have written, as with {@code --data . --out here}. */
  public static FolderScanner withoutRuns(Path root, Set<Path> excluded)
      throws UnreadableDataException {
    return new FolderScanner(root, true, excluded, true).walk();
  }

  private FolderScanner walk() throws UnreadableDataException {
    if (isMarked(root)) {
      throw new UnreadableDataException(
          root.toString(),
          "it is the folder of a run, which holds that run's keys (expected a folder of data)");
    }
    try {
      Files.walkFileTree(
          root, links ? Set.of(FileVisitOption.FOLLOW_LINKS) : Set.of(), Integer.MAX_VALUE, this);
    } catch (IOException e) {
      throw UnreadableDataException.wrap(root.toString(), 0, e);
    }
    return this;
  }

  public List<DocumentCandidate> candidates() {
    return found;
  }

  /** One notice for each broken link, and for each run that is left out. */
  public List<Notice> notices() {
    return notices;
  }

  /** Whether a path below the root, with slashes, is in a folder that is not read, or hidden. */
  public static boolean skips(String path) {
    String[] names = path.split("/", -1);
    for (int i = 0; i < names.length; i++) {
      if (isHidden(names[i]) || (i < names.length - 1 && SKIPPED.contains(names[i]))) {
        return true;
      }
    }
    return false;
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
    boolean skip =
        !folder.equals(root)
            && (isHidden(name(folder)) || SKIPPED.contains(name(folder)) || isExcluded(folder));
    if (!skip && !folder.equals(root) && (isInRun(folder) || (skipsRuns && isRun(folder)))) {
      notices.add(Notice.plain("skipped " + root.relativize(folder) + ", the folder of a run"));
      return FileVisitResult.SKIP_SUBTREE;
    }
    return skip ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
  }

  private static boolean isMarked(Path folder) {
    return Files.exists(folder.resolve(RUN_MARK));
  }

  /** Whether a path is the folder of a run, or a link into one. */
  private boolean isInRun(Path path) {
    if (!Files.isSymbolicLink(path)) {
      return Files.isDirectory(path) && isMarked(path);
    }
    try {
      Path own = root.toRealPath();
      for (Path at = path.toRealPath(); at != null && !own.startsWith(at); at = at.getParent()) {
        if (isMarked(at)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      return false; // Reading it will fail in the same way and report it.
    }
  }

  /** A job elects its coordinator in checkpoints/epochs before it has a configuration. */
  private static boolean isRun(Path folder) {
    return Files.isDirectory(folder.resolve("checkpoints"))
        && (Files.exists(folder.resolve("config.conf"))
            || Files.isDirectory(folder.resolve("checkpoints/epochs")));
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    if (attributes.isSymbolicLink() && links) {
      notices.add(
          Notice.plain(
              "skipped the link " + root.relativize(file) + ": its target does not exist"));
    } else if (attributes.isRegularFile()
        && !isHidden(name(file))
        && !isExcluded(file)
        && !(Files.isSymbolicLink(file) && isInRun(file))) {
      String name = root.relativize(file).toString().replace(File.separatorChar, '/');
      long changed = attributes.lastModifiedTime().toMillis();
      StreamReader.Opener stream = () -> Files.newInputStream(file);
      found.add(DocumentCandidate.of(file.toString(), name, attributes.size(), changed, stream));
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
    if (failure instanceof FileSystemLoopException) {
      return FileVisitResult.CONTINUE; // A link to an ancestor folder.
    }
    throw UnreadableDataException.wrap(file.toString(), 0, failure);
  }

  private boolean isExcluded(Path path) {
    return excluded.contains(path.toAbsolutePath().normalize());
  }

  private static boolean isHidden(String name) {
    return name.startsWith(".") && !name.equals(".") && !name.equals("..");
  }

  private static String name(Path path) {
    Path name = path.getFileName();
    return name == null ? "" : name.toString();
  }
}
