package org.estafette.notice;

/** What a notice is about, for listeners that show only some notices. Users do not see it. */
public enum Topic {
  /** Whatever no listener needs to tell apart. */
  GENERAL,

  /** Records of the data that the model does not learn from. */
  SKIPPED_RECORDS,

  /** A resumed run that can no longer take each sample once in an epoch. */
  RESUMED_EPOCHS,

  /** Options of a transform that the run does not apply. */
  UNUSED_TRANSFORM,
  /** A fused kernel that a model has to do without. */
  SLOW_PATH
}
