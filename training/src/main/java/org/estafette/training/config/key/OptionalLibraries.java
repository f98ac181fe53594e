package org.estafette.training.config.key;

import org.estafette.platform.Platform;

/** Libraries that a release leaves out, because few need them: ND4J, for SameDiff models. */
public final class OptionalLibraries {
  private static final String ND4J =
      "; releases do not include ND4J: unpack nd4j-for-estafette-VERSION-"
          + Platform.current().id()
          + (Platform.current().os() == Platform.Os.WINDOWS ? ".zip" : ".tar.gz")
          + " in the same folder as the release (docs/bring-your-own.md)";

  private OptionalLibraries() {}

  /** The remedy for a missing class; empty if it is not from an optional library. */
  static String remedy(LinkageError e) {
    return String.valueOf(e).matches("(?s).*org[/.](nd4j|bytedeco)[/.].*") ? ND4J : "";
  }

  /** The remedy for a compile error; empty if all optional libraries are installed. */
  public static String remedy() {
    return OptionalLibraries.class.getResource("/org/nd4j/linalg/factory/Nd4j.class") == null
        ? ND4J
        : "";
  }
}
