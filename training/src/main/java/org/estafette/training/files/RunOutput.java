package org.estafette.training.files;

import java.nio.file.Files;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.estafette.training.record.RunFolder;

/**
 * Recognises what runs themselves write into a folder of data, as with {@code --data .}: logs and
 * run folders. These change all the time, which must not end a run.
 */
final class RunOutput {
  private static final Pattern LOG = Pattern.compile(".*\\.(out|err|log)");
  private static final String CONFIG = "/config.conf";

  private RunOutput() {}

  /** Tests names below the folder, including those of files that are gone. */
  static Predicate<String> in(LocalFiles folder) {
    if (!Files.isDirectory(folder.root())) {
      return _ -> false;
    }
    List<String> runs =
        folder.files().stream()
            .filter(file -> file.name().endsWith(CONFIG))
            .filter(file ->
                Files.isDirectory(new RunFolder(file.path().resolveSibling("")).checkpoints()))
            .map(file -> file.name().substring(0, file.name().lastIndexOf('/') + 1))
            .toList();
    Predicate<String> ofRun = name -> runs.stream().anyMatch(name::startsWith);
    Predicate<String> log = name -> !name.contains("/") && LOG.matcher(name).matches();
    // A folder that mostly has logs is a corpus of logs.
    long surplus =
        folder.files().stream()
            .filter(file -> !ofRun.test(file.name()))
            .mapToLong(file -> (log.test(file.name()) ? 1 : -1) * file.version().size())
            .sum();
    return surplus < 0 ? ofRun.or(log) : ofRun;
  }

  /** The other files of a folder. */
  static LocalFiles without(LocalFiles folder) {
    Predicate<String> output = in(folder);
    return new LocalFiles(
        folder.root(), folder.files().stream().filter(file -> !output.test(file.name())).toList());
  }
}
