package org.estafette.training.score;

import java.util.List;
import java.util.function.Consumer;

/** Gives answers their marks. */
interface Judge {
  /**
   * @param output receives the lines that a user's function prints
   * @throws JudgeFailure if such a function fails
   */
  Marked mark(List<Answer> answers, Consumer<String> output);

  /** What an expected answer lacks for this judge, such as "no JSON"; empty if nothing. */
  default String lack(Answer expected) {
    return "";
  }

  /** The same for a problem, which may have no expected answer at all. */
  default String lackOfProblem(Answer expected) {
    return needsExpected() && expected.isEmpty() && expected.question().calls().isEmpty()
        ? "no text"
        : lack(expected);
  }

  default boolean needsExpected() {
    return true;
  }

  /** Changes with whatever decides the marks, apart from the score's name. */
  default String fingerprint() {
    return "";
  }

  /** Whether it has given a mark below 0. */
  default boolean hasBeenNegative() {
    return false;
  }

  /** Prepares a user's function, so that a mistake in its file shows early. */
  default void load(Consumer<String> output) {}

  /**
   * Says that {@link #mark} will get these answers, so that judges that wait can do so together.
   */
  default void expect(List<Answer> answers, Consumer<String> output) {}

  /** A judge for which each answer is either right or wrong. */
  interface Check extends Judge {
    /** For an answer that has ended. */
    boolean isRight(Answer answer);

    /** Whether an answer that was cut off is right however it would have gone on. */
    default boolean staysRight(Answer answer) {
      return false;
    }

    default boolean accepts(Answer answer) {
      return answer.ended() ? isRight(answer) : staysRight(answer);
    }

    @Override
    default Marked mark(List<Answer> answers, Consumer<String> output) {
      return new Marked(answers, answers.stream().mapToDouble(a -> accepts(a) ? 1 : 0).toArray());
    }
  }
}
