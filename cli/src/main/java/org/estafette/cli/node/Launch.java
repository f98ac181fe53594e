package org.estafette.cli.node;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code train} that say in which processes a run takes place. They are no part of
 * its configuration, so its folder keeps them in a file of their own.
 *
 * @param standby null without that option
 */
public record Launch(boolean nodesOnly, boolean processes, @Nullable Integer standby) {
  private static final Launch USUAL = new Launch(false, false, null);

  private static Path file(RunFolder folder) {
    return folder.path().resolve("launch.json");
  }

  /** How a run was last started. A folder has no such file for the usual way. */
  public static Launch of(RunFolder folder) throws IOException {
    Path file = file(folder);
    try {
      return Files.exists(file)
          ? Objects.requireNonNullElse(Json.LINES.readValue(file.toFile(), Launch.class), USUAL)
          : USUAL;
    } catch (JsonProcessingException e) {
      throw new ConfigException(
          file
              + " is damaged (expected the JSON that `estafette train` writes); delete it, and give"
              + " --nodes-only again if the run had it",
          e);
    }
  }

  public void write(RunFolder folder) throws IOException {
    if (equals(USUAL)) {
      Platform.current().files().deleteIfExists(file(folder));
    } else {
      RunFolder.replace(file(folder), Json.line(this) + "\n");
    }
  }

  /** As they are typed. */
  public List<String> options() {
    List<String> options = new ArrayList<>();
    if (nodesOnly) {
      options.add("--nodes-only");
    }
    if (processes) {
      options.add("--processes");
    }
    if (standby != null) {
      options.add("--standby=" + standby);
    }
    return options;
  }

  /** The options for processes that an earlier start had, and this one lacks. */
  public List<String> omitted(Launch earlier) {
    return new Launch(
            false, earlier.processes && !processes, standby == null ? earlier.standby : null)
        .options();
  }
}
