package org.estafette.training.record.extra;

/** Where people read what an extension reports. */
public enum Place {
  /** The progress line, after the validation loss. */
  PROGRESS_SCORES,
  /** The plain progress line, after the counts. */
  PROGRESS,
  /** The same in a terminal, where room is short. */
  TERMINAL,
  /** The printed summary, below the validation loss. */
  SUMMARY_SCORES,
  /** The printed summary, below what it says of the workers. */
  SUMMARY,
  /** The printed status, below the workers. */
  STATUS_WORKERS,
  /** The printed status, below the pushes. */
  STATUS,
  /** The tiles of the report, which are made from the summary. */
  TILES
}
