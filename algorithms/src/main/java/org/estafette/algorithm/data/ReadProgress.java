package org.estafette.algorithm.data;

/** Receives progress updates, on the reading thread. */
@FunctionalInterface
public interface ReadProgress {
  ReadProgress NONE = (bytes, expected, documents) -> {};

  /**
   * @param bytes bytes of text so far
   * @param expected upper bound on the total bytes
   */
  void on(long bytes, long expected, int documents);
}
