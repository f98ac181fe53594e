package org.estafette.training.plan;

/** What a plan decides. Each question has its own type of {@link Choice}. */
public enum Question {
  /** Who computes a step. */
  ENGINE,
  /** Which batches a step gets. */
  FEED,
  /** What is minimised. */
  OBJECTIVE,
  /** What a push changes. */
  SHARED_MODEL,
  /** How updates meet. */
  EXCHANGE,
  /** How many exchanges a round takes. */
  ROUND,
  /** What workers keep to themselves. */
  PROTECTION
}
