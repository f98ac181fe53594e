package org.estafette.training.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;

/** The files of a run, on this disk or across a network. Its methods may block. Thread-safe. */
public interface FileSource {
  /** The list of the run's files with their digests, as JSON. */
  byte[] manifest() throws IOException;

  /**
   * Reads a file from an offset to its end. Across a network the stream may fail or end early, and
   * the caller then opens it again where it stopped.
   *
   * @param sha256 its digest in the manifest, as 64 hexadecimal digits
   * @throws FileNotFoundException if the run serves no such file
   */
  InputStream open(String sha256, long from) throws IOException;

  /**
   * Lines by which a node on the same disk recognises the very same files, without their digests.
   * Empty if the source does not say.
   */
  default String stamps() throws IOException {
    return "";
  }
}
