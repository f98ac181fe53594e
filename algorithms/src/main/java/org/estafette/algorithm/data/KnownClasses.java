package org.estafette.algorithm.data;

/** A dataset that knows its classes, even if its validation data lacks some. */
public interface KnownClasses extends Dataset {
  /** Number of classes; labels are 0 … classes − 1. */
  int classes();
}
