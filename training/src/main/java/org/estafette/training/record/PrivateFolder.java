package org.estafette.training.record;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.platform.Folders;
import org.estafette.platform.OwnerOnly;
import org.estafette.platform.Platform;

/**
 * Keeps the folder of a run or a sweep from other users, and from ever being read as data.
 *
 * <p>The folder is closed as a whole if it is the run's alone. One that also has other uses, or
 * cannot be closed, stays as it is, and each of the run's files in it is closed instead.
 */
public final class PrivateFolder {
  private static final String MARK = "Estafette never reads or serves this folder as data.\n";

  /** Once the run has filled the folder, only this tells that it was not empty before. */
  private static final String SHARED = "It has other uses too, so its permissions stay.\n";

  private PrivateFolder() {}

  /**
   * Creates the folder if need be.
   *
   * @param begun whether it is known to be a run's, whatever it holds
   * @param entries the names of what an earlier start may have left open in it
   */
  public static void keep(Path folder, boolean begun, List<String> entries) throws IOException {
    OwnerOnly ownerOnly = Platform.current().ownerOnly();
    Path mark = ownerOnly.createFolders(folder).resolve(FolderScanner.RUN_MARK);
    // The mark comes first, so what is listed here without one is no other task's of this run.
    boolean foreign = !begun && !Folders.listIfExists(folder).isEmpty();
    boolean marked = Files.exists(mark);
    boolean shared =
        ownerOnly.hasOtherUses(folder)
            || (marked ? mark.toFile().length() > MARK.length() : foreign);
    if (shared || !ownerOnly.close(folder)) {
      ownerOnly.closeNewFiles();
      entries.forEach(name -> ownerOnly.close(folder.resolve(name)));
    }
    if (!marked) {
      Files.writeString(mark, shared ? MARK + SHARED : MARK);
    }
  }
}
