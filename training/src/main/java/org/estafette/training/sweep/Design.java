package org.estafette.training.sweep;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Decides what each trial of a sweep tries. Trials are numbered from 1. */
public sealed interface Design permits SearchSpace, ExperimentDesign {
  /** What tells a trial from the others, by the names of {@link #columns}. */
  Map<String, String> values(int trial);

  /** The keys that a trial sets. Values are text, as {@code --set} takes them. */
  default Map<String, String> settings(int trial) {
    return values(trial);
  }

  /** The names of the values. */
  List<String> columns();

  /** How many different trials there are; infinite if a key takes real numbers. */
  double size();

  /** Such as "inner.rate=0.01 seed=2". */
  static String inWords(Map<String, String> values) {
    return values.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
  }
}
