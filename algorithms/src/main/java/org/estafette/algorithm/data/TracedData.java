package org.estafette.algorithm.data;

import java.util.List;

/** Data that knows which files its tokens come from. */
public interface TracedData {
  /** The pieces in the order in which they were read; empty if they are not known. */
  List<CorpusPiece> pieces();

  /**
   * A checksum of what is trained on and held out, which stays the same if the files are only saved
   * in another form. It is empty if that is not known.
   */
  String contentDigest();

  /** A checksum like {@link #contentDigest} of the training data alone. */
  default String trainingDigest() {
    return "";
  }
}
