package org.estafette.bench.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.estafette.bench.finetune.RunRecord;
import org.estafette.bench.finetune.Workspace;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;

/**
 * Follows how far a run's checkpoints are behind its stand-in, and then kills it.
 *
 * @param counter grows by a byte with each step
 */
record KilledRun(RunRecord run, Path counter) {
  /** The most steps that no checkpoint had, at any moment. */
  static final String AT_RISK = "most_unsaved_steps";

  /** The steps that the newest intact checkpoint lacks after the kill. */
  static final String LOST = "lost_steps";

  private static final long POLL_MILLIS = 100;

  ObjectNode killAfter(long steps, List<String> command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(run.log().toFile())
            .start();
    long most = 0;
    try {
      while (taken() < steps) {
        long saved = saved();
        if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          throw new IOException(
              "the run ended after "
                  + taken()
                  + " steps (expected "
                  + steps
                  + "); see "
                  + run.log());
        }
        most = Math.max(most, taken() - saved);
      }
    } finally {
      process.destroyForcibly().waitFor();
    }
    StoredCheckpoint intact = new CheckpointStore(checkpoints(), 1).latest().checkpoint();
    long kept =
        intact != null && intact.attributes().get("local_steps") instanceof Number n
            ? n.longValue()
            : 0;
    return Workspace.JSON
        .createObjectNode()
        .put("steps", taken())
        .put(LOST, taken() - kept)
        .put(AT_RISK, Math.max(most, taken() - kept));
  }

  private long taken() {
    return counter.toFile().length();
  }

  private Path checkpoints() {
    return run.folder().resolve("checkpoints");
  }

  /** A checkpoint gets its name once it is complete. */
  private long saved() throws IOException {
    String[] names = checkpoints().toFile().list((_, name) -> name.matches("version-\\d+"));
    if (names == null || names.length == 0) {
      return 0;
    }
    Arrays.sort(names);
    Path state = checkpoints().resolve(names[names.length - 1]).resolve("server.json");
    return Workspace.JSON.readTree(state.toFile()).path("localSteps").asLong();
  }
}
