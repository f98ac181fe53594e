package org.estafette.training.migration.folder;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.estafette.cache.CacheLock;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.migration.FalsePrivacy;
import org.estafette.training.migration.FolderFormat;
import org.estafette.training.record.RunFolder;

/**
 * Upgrades a folder on disk, before its run goes on. Each file is replaced at once, and {@code
 * config.conf} with the format's number comes last. So an upgrade that is killed leaves a folder of
 * the earlier format that means the same, and the next one completes it.
 */
public final class FolderUpgrade {
  /** The service by which an extension upgrades its own files. */
  public interface Part {
    /** The new text of each file of an earlier folder that must change. */
    Map<Path, String> upgraded(RunFolder folder) throws IOException;
  }

  private FolderUpgrade() {}

  /**
   * Does nothing to a folder of today's format, or to one without settings.
   *
   * @throws org.estafette.training.config.setting.ConfigException if the folder has a later format
   */
  public static void run(RunFolder folder) throws IOException {
    if (!FolderFormat.isEarlier(folder.config())) {
      return;
    }
    Path lock = Files.createDirectories(folder.logs()).resolve("upgrade.lock");
    try (Flock _ = CacheLock.await(lock, () -> {})) {
      for (Map.Entry<Path, String> file : files(folder).entrySet()) {
        RunFolder.replace(
            file.getKey(),
            part ->
                Files.writeString(part, file.getValue(), CREATE, TRUNCATE_EXISTING, WRITE, SYNC));
        Platform.current().files().syncFolder(folder.path());
      }
    }
  }

  /** What is still to be written, in order. Another process may have upgraded the folder. */
  static SequencedMap<Path, String> files(RunFolder folder) throws IOException {
    SequencedMap<Path, String> files = new LinkedHashMap<>();
    if (!FolderFormat.isEarlier(folder.config())) {
      return files;
    }
    List<Part> parts = Extensions.all(Part.class);
    if (parts.isEmpty()
        && FalsePrivacy.isOn(ConfigFactory.parseString(folder.readConfig()), "privacy.epsilon")) {
      throw Extensions.missing("privacy.epsilon"); // The upgrade would lose what the run has spent.
    }
    for (Part part : parts) {
      files.putAll(part.upgraded(folder));
    }
    files.put(folder.config(), folder.readConfig());
    return files;
  }
}
