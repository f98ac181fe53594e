package org.estafette.training.score;

import java.util.stream.Stream;

/** An answer is right if its {@linkplain FinalNumber final number} is the expected one. */
final class SameNumber implements Judge.Check {
  @Override
  public boolean isRight(Answer answer) {
    return FinalNumber.of(answer.written().result())
        .filter(given -> accepted(answer).anyMatch(given::agreesWith))
        .isPresent();
  }

  @Override
  public String lack(Answer expected) {
    return accepted(expected).findAny().isEmpty() ? "no number that stands alone" : "";
  }

  private static Stream<Numeral> accepted(Answer answer) {
    return answer.accepted().stream().flatMap(text -> FinalNumber.ofExpected(text).stream());
  }
}
