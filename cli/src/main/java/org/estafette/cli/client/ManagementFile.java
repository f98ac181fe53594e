package org.estafette.cli.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import org.estafette.platform.Folders;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * {@code management.json} in a run's folder tells the commands how to reach the run. It is removed
 * at the end of the run; a file that remains belongs to a process that was killed.
 *
 * @param run number of the run, in hexadecimal; null if unknown
 * @param url of the management, without a trailing slash
 * @param pid process that wrote the file
 * @param keys folder with the keys for the connection; null if it is not encrypted
 * @param user name for the login
 * @param passwordFile file with the password; null for the one in the key folder, or none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ManagementFile(
    @Nullable String run,
    String url,
    long pid,
    @Nullable String keys,
    String user,
    @Nullable String passwordFile) {
  private static final String NAME = "management.json";

  public static Path in(Path folder) {
    return folder.resolve(NAME);
  }

  public void write(Path folder) throws IOException {
    RunFolder.replace(in(folder), Json.LINES.writeValueAsString(this) + "\n");
  }

  /**
   * Reads the file from a run's folder.
   *
   * @throws ConfigException if the file is invalid
   * @throws IOException if it is missing or cannot be read
   */
  static ManagementFile read(Path folder) throws IOException {
    ManagementFile file;
    try {
      file = Json.LINES.readValue(in(folder).toFile(), ManagementFile.class);
    } catch (JsonProcessingException e) {
      throw new ConfigException(
          in(folder)
              + " is not what `estafette train` writes: "
              + e.getOriginalMessage()
              + " (remove it, and give the endpoint with --url URL)");
    }
    if (file == null || file.url() == null || file.user() == null) {
      throw new ConfigException(
          in(folder)
              + " lacks url or user (expected what `estafette train` writes; remove it, and"
              + " give the endpoint with --url URL)");
    }
    return file;
  }

  /** Whether the folder still has this very file. */
  public boolean isIn(Path folder) {
    try {
      return equals(read(folder));
    } catch (ConfigException | IOException e) {
      return false;
    }
  }

  /** The folder below {@code runs} with the newest file whose process is still running. */
  public static Optional<Path> newest(Path runs) throws IOException {
    return Folders.listIfExists(runs).stream()
        .filter(ManagementFile::isRunning)
        .max(Comparator.comparing((Path f) -> in(f).toFile().lastModified()));
  }

  /** The file of the active run below {@code runs} whose management has that URL. */
  static Optional<ManagementFile> serving(String url, Path runs) throws IOException {
    for (Path folder : Folders.listIfExists(runs)) {
      if (isRunning(folder) && read(folder).url().equals(url)) {
        return Optional.of(read(folder));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a process of this machine is running the run in that folder. An unreadable file counts
   * as no, so that other runs can still be found.
   */
  public static boolean isRunning(Path folder) {
    try {
      return Files.isRegularFile(in(folder)) && read(folder).alive();
    } catch (ConfigException | IOException e) {
      return false;
    }
  }

  /** Whether the process that wrote the file is still running on this machine. */
  boolean alive() {
    return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
  }
}
