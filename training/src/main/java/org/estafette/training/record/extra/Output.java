package org.estafette.training.record.extra;

/** The JSON to which an extension can add fields. */
public enum Output {
  /** Each point of {@code metrics.jsonl}. */
  PROGRESS,
  /** Those of these points at which the model was validated. */
  VALIDATION,
  /** The file {@code summary.json}. */
  SUMMARY,
  /**
   * The status of an active run. A field NAME needs its schema in the resource {@code
   * org/estafette/actor/manage/status/NAME.json}. If {@code dashboard/NAME.js} lies beside that
   * folder, the dashboard gives each new value to the script's default export.
   */
  STATUS
}
