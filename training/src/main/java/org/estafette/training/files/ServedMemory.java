package org.estafette.training.files;

import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.format.download.Retries;
import org.estafette.format.model.KnownDigests;
import org.estafette.training.config.RunConfig;
import org.estafette.training.memory.LeastMemory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Both ends of a node's question how much memory a worker needs. Without an answer the node fetches
 * the files, and finds out from these.
 *
 * @param least empty if the run does not say
 */
record ServedMemory(Supplier<Optional<LeastMemory>> least) {
  /** Named like a file, so that every route carries it. */
  static final String NAME = KnownDigests.ofLines(List.of("the least memory of a worker"));

  private static final Logger LOG = LoggerFactory.getLogger(ServedMemory.class);
  private static final int MAX_BYTES = 4096;

  /** The coordinator's answer. */
  InputStream open() throws IOException {
    Optional<LeastMemory> known = Optional.empty();
    try {
      known = least.get();
    } catch (RuntimeException e) {
      LOG.warn("cannot tell nodes how much memory they need", e);
    }
    return new ByteArrayInputStream(
        FileManifest.JSON.writeValueAsBytes(
            known.orElseThrow(() -> new FileNotFoundException("the run has no estimate"))));
  }

  /** Asks the coordinator, and refuses this node if it has too little memory. */
  static void check(RunConfig config, FileSource source, Retries retries) throws IOException {
    LeastMemory least;
    try {
      byte[] json =
          retries.get(() -> {
            try (InputStream in = source.open(NAME, 0)) {
              return in.readNBytes(MAX_BYTES);
            }
          });
      least = FileManifest.parse(json, LeastMemory.class);
    } catch (FileNotFoundException | IllegalArgumentException e) {
      return;
    }
    least.check(config);
  }
}
