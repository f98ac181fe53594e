package org.estafette.actor.score;

import java.util.List;

/** Gives answers their marks. */
interface Judge {
  /** For each answer 1 if it is right and 0 if not, or a reward; NaN if none applies. */
  double[] marks(List<Answer> answers);

  /** What an expected answer lacks for this judge, such as "no number"; empty if nothing. */
  default String lack(Answer expected) {
    return "";
  }
}
