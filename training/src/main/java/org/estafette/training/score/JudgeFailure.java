package org.estafette.training.score;

/** A function or a regular expression has given no marks. */
final class JudgeFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** What is worth trying next. */
  enum Remedy {
    /** A single answer may be the cause. */
    EACH_ALONE,
    /** The process was lost. */
    ONCE_MORE,
    NONE
  }

  private final Remedy remedy;

  /** The message continues a sentence that begins with the score's name. */
  JudgeFailure(Remedy remedy, String message) {
    super(message);
    this.remedy = remedy;
  }

  Remedy remedy() {
    return remedy;
  }
}
