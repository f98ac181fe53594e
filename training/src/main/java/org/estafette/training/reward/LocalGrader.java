package org.estafette.training.reward;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.score.Answer;
import org.estafette.training.score.Grades;
import org.estafette.training.score.Problems;
import org.estafette.training.score.Rewards;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rewards answers on this machine, and tells its user what the functions print or raise. */
final class LocalGrader implements Grader {
  private static final Logger LOG = LoggerFactory.getLogger(LocalGrader.class);

  private static final int SHOWN_LINES = 20;

  /** The time that the rewards have taken for some groups. */
  static final class Cost {
    private long nanos;
    private long groups;
    private long latest;

    private synchronized void add(long taken, int count) {
      nanos += taken;
      groups += count;
      latest = taken;
    }

    synchronized long latest() {
      return latest;
    }

    private synchronized double meanWithout(Cost part) {
      return groups == part.groups
          ? Double.POSITIVE_INFINITY
          : (double) (nanos - part.nanos) / (groups - part.groups);
    }
  }

  /** Fair, so that workers take turns. */
  private final ReentrantLock turn = new ReentrantLock(true);

  private final Cost total = new Cost();

  private final Problems problems;
  private final Rewards rewards;
  private final LongConsumer progress;
  private final Consumer<Notice> notices;
  private final FailureStreak failures;
  private long stepsWithFailure;
  private long answers;
  private long failedAnswers;
  private long printed;

  /** {@code progress} is told the step before its answers are judged. */
  LocalGrader(
      Problems problems,
      Rewards rewards,
      FailureStreak failures,
      LongConsumer progress,
      Consumer<Notice> notices) {
    this.problems = problems;
    this.rewards = rewards;
    this.failures = failures;
    this.progress = progress;
    this.notices = notices;
    progress.accept(0);
    rewards.check(this::print);
  }

  @Override
  public Grades grade(List<SampledGroup> step) {
    Grades grades = judge(step, new Cost());
    if (failures.isTooLongWith(grades)) {
      // Other machines see only the first line.
      throw Rewards.fatal(
          "a reward keeps failing for all answers\n"
              + grades.failure()
              + "\nFix the reward function, or raise rewards.timeout if it is only slow,"
              + " and continue with --resume.");
    }
    return grades;
  }

  /** Rewards answers whose failures must not end the run, and adds the time to that cost. */
  Grades judge(List<SampledGroup> groups, Cost cost) {
    turn.lock();
    try {
      long began = System.nanoTime();
      Grades grades = judgeInTurn(groups);
      long taken = System.nanoTime() - began;
      cost.add(taken, groups.size());
      total.add(taken, groups.size());
      return grades;
    } finally {
      turn.unlock();
    }
  }

  /** Counts the failures of a worker whose answers go to {@link #judge}. */
  FailureStreak newStreak() {
    return failures.another();
  }

  /** The nanoseconds that all other groups have taken on average; infinite if there are none. */
  double meanWithout(Cost cost) {
    return total.meanWithout(cost);
  }

  private Grades judgeInTurn(List<SampledGroup> groups) {
    long step = groups.getFirst().step();
    progress.accept(step);
    List<Answer> texts = new ArrayList<>();
    for (SampledGroup group : groups) {
      for (int i = 0; i < group.answers().size(); i++) {
        texts.add(problems.answer(group.problem(), group.tokens(i)));
      }
    }
    Grades grades = rewards.grade(texts, this::print);
    answers += texts.size();
    failedAnswers += grades.failed().cardinality();
    if (!grades.failure().isEmpty()) {
      LOG.warn("step {}: {}", step, grades.failure());
      if (isPowerOfTen(++stepsWithFailure)) {
        notices.accept(
            Notice.caution(
                    Texts.format(
                        "%s\n"
                            + "training goes on; failures have left %,d of %,d answers without a"
                            + " reward",
                        grades.failure(), failedAnswers, answers))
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
      String rest = "further output of the reward function is only in the log";
      notices.accept(Notice.of(Label.FUNCTION, printed <= SHOWN_LINES ? line : rest));
    }
  }
}
