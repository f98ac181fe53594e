package org.estafette.training.reward;

import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.score.Grades;
import org.estafette.training.score.Problems;
import org.estafette.training.score.Rewards;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rewards answers on this machine, and tells its user what the functions print or raise. */
final class LocalGrader implements Grader {
  private static final Logger LOG = LoggerFactory.getLogger(LocalGrader.class);

  /** Steps in a row without a judged answer after which the run ends. */
  private static final int MOST_FAILED_STEPS = 5;

  /** The same for a reward that has never worked. */
  private static final int MOST_FAILED_FIRST_STEPS = 2;

  private static final int SHOWN_LINES = 20;

  private final Problems problems;
  private final Rewards rewards;
  private final LongConsumer progress;
  private final Consumer<Notice> notices;
  private int failuresLeft = MOST_FAILED_FIRST_STEPS;
  private long stepsWithFailure;
  private long answers;
  private long failedAnswers;
  private long printed;

  /**
   * @param progress is told the step before its answers are judged
   */
  LocalGrader(Problems problems, Rewards rewards, LongConsumer progress, Consumer<Notice> notices) {
    this.problems = problems;
    this.rewards = rewards;
    this.progress = progress;
    this.notices = notices;
    progress.accept(0);
    rewards.check(this::print);
  }

  @Override
  public synchronized Grades grade(List<Attempt> attempts, long step) {
    progress.accept(step);
    Grades grades =
        rewards.grade(
            attempts.stream().map(each -> problems.answer(each.problem(), each.tokens())).toList(),
            this::print);
    answers += attempts.size();
    failedAnswers += grades.failed().cardinality();
    failuresLeft = grades.allFailed() ? failuresLeft - 1 : MOST_FAILED_STEPS;
    if (failuresLeft <= 0) {
      // Other machines see only the first line.
      throw Rewards.fatal(
          "a reward keeps failing for all answers\n"
              + grades.failure()
              + "\n"
              + "Correct it, or raise rewards.timeout if it is only slow, and continue with"
              + " --resume.");
    }
    if (!grades.failure().isEmpty()) {
      LOG.warn("step {}: {}", step, grades.failure());
      if (isPowerOfTen(++stepsWithFailure)) {
        notices.accept(
            Notice.caution(
                    String.format(
                        Locale.ROOT,
                        "%s\n"
                            + "training goes on; failures have left %,d of %,d answers without a"
                            + " reward",
                        grades.failure(),
                        failedAnswers,
                        answers))
                .aligned());
      }
    }
    return grades;
  }

  private static boolean isPowerOfTen(long count) {
    return Math.log10(count) % 1 == 0;
  }

  private void print(String line) {
    LOG.info("reward function: {}", line);
    if (++printed <= SHOWN_LINES + 1) {
      notices.accept(
          Notice.of(
              Label.FUNCTION,
              printed <= SHOWN_LINES ? line : "its further output is only in the log"));
    }
  }
}
