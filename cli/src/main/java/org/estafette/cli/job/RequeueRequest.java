package org.estafette.cli.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * The file with which tasks tell their batch script that work is left. The status of {@code srun}
 * cannot, because one lost node or one lack of memory overrides the statuses of all tasks.
 */
public record RequeueRequest(Map<String, String> environment) {
  private static final String VARIABLE = "ESTAFETTE_REQUEUE_FILE";

  /** Makes the file or deletes it, if the script has named one. */
  public void set(boolean workIsLeft) {
    String name = environment.getOrDefault(VARIABLE, "");
    if (name.isEmpty()) {
      return;
    }
    try {
      if (workIsLeft) {
        Files.write(Path.of(name), new byte[0]);
      } else {
        Files.deleteIfExists(Path.of(name));
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(RequeueRequest.class)
          .warn("{}={} cannot be changed: {}", VARIABLE, name, e.toString());
    }
  }
}
