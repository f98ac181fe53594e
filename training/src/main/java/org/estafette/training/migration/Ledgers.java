package org.estafette.training.migration;

import java.util.List;
import java.util.Map;

/**
 * Where releases have recorded what a run has spent for good. A program without the extension that
 * reads these records must keep them too, or a later resume would spend the same again.
 */
public final class Ledgers {
  /** Their files in the folder of a run. */
  public static final List<String> FILES = List.of("privacy.jsonl");

  /** Their fields among the extras of metrics and summary. */
  static final List<String> FIELDS = List.of("epsilon", "privacy");

  private Ledgers() {}

  /** Whether the extras of a point or a summary hold such a record. */
  public static boolean isEntry(Map<String, Object> extras) {
    return FIELDS.stream().anyMatch(extras::containsKey);
  }
}
