package org.estafette.format.data.folder;

/** What the files of a data set are wanted for. */
public enum SplitUse {
  TRAINING_AND_VALIDATION,
  /** The validation text comes from elsewhere, or none is needed. */
  TRAINING,
  /** Takes the validation files, or else the test files, or else all. */
  MEASURING
}
