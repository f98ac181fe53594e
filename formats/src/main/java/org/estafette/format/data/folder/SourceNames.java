package org.estafette.format.data.folder;

import java.util.Arrays;
import java.util.List;

/**
 * Determines a file's source: the first folder on its path after the folders that all files share.
 * In the JDK's {@code src.zip} this is the module.
 */
public final class SourceNames {
  private final String root;
  private final int shared;

  private SourceNames(String root, int shared) {
    this.root = root;
    this.shared = shared;
  }

  /**
   * @param root name for files that are in no folder
   */
  public static SourceNames of(String root, List<DocumentCandidate> candidates) {
    if (candidates.isEmpty()) {
      return new SourceNames(root, 0);
    }
    String prefix = candidates.getFirst().name();
    for (DocumentCandidate candidate : candidates) {
      int differs = Arrays.mismatch(prefix.toCharArray(), candidate.name().toCharArray());
      prefix = differs < 0 ? prefix : prefix.substring(0, differs);
    }
    return new SourceNames(root, prefix.lastIndexOf('/') + 1);
  }

  public String of(String name) {
    int end = name.indexOf('/', shared);
    return end < 0 ? root : name.substring(shared, end);
  }
}
