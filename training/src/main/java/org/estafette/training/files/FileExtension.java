package org.estafette.training.files;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * What an extension serves beside the files of a run's manifest, and what its nodes get with {@link
 * ExtraFiles}. It is found as a service.
 */
public interface FileExtension {
  /** The coordinator's end. Thread-safe. */
  interface Served extends AutoCloseable {
    /** As {@link FileSource#open}; null if the name is none of the extension's. */
    @Nullable InputStream open(String name, long from) throws IOException;

    @Override
    void close();
  }

  /** Most runs are never asked, so the result should prepare nothing before it is. */
  Served serve(RunParts parts);

  /** Why a node with these settings needs none of the manifest's files; empty if it may. */
  Optional<String> whyNoFiles(RunConfig node);
}
