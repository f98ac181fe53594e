package org.estafette.training.record.summary;

import java.util.Locale;

/** The kinds of a {@link Verdict}'s findings. Programs read their names, so these stay. */
public enum FindingKind {
  WORSE_THAN_START,
  WORSE_THAN_BEST,
  NO_GAIN,
  WITHIN_CHANCE,
  DIVERGED,
  NOT_VALIDATED,
  ANSWERS,
  STEPS_MISSING,
  DATA_LEFT_OUT,
  OTHER_LENGTH,
  IDLE_MACHINE,
  WORSE_THAN_GUESSING,
  STOPPED,
  DATA_CHANGED,
  DATA_DIFFERS,
  WORKER_FAILED,
  SCRIPT_FAILED,
  DATA_REPEATED;

  public Verdict.Finding of(String text) {
    return new Verdict.Finding(key(), text);
  }

  public boolean is(Verdict.Finding finding) {
    return key().equals(finding.kind());
  }

  /** Its name in JSON. */
  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
