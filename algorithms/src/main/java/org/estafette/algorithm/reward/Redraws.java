package org.estafette.algorithm.reward;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.Completion;

/**
 * Looks for a better answer where the model has stopped trying. If all answers of a group are wrong
 * in the same way, their gradient is zero however wrong they are. Such a group is drawn again, with
 * each answer forced to leave a token that most of them share. This is biased on purpose: a better
 * answer is learned in full, however unlikely it had become.
 *
 * <p>A group is stuck if most of its answers have its best reward and begin or end with the same
 * tokens, and a better reward seems possible. A reward is taken for the best possible only if it
 * equals the sum of the weights, and none in its step is higher. The token to leave is chosen in
 * proportion to √(1 − p).
 *
 * @param full the reward that is taken for the best possible, unless a step has a higher one
 */
public record Redraws(double full) {
  /** The share of a group that must agree, so that a stray answer hides no habit. */
  private static final double MOST = 0.75;

  /** A float cannot tell a smaller chance of another token from none. */
  private static final double LEAST_DOUBT = 1e-7;

  /** An answer is kept up to this position, and must go on with another token. */
  public record Branch(Completion answer, int position) {
    public int avoided() {
      return answer.tokens()[position];
    }

    /** The root gives a chance even to the tokens that the model is surest of. */
    private double weight() {
      double doubt = -Math.expm1(answer.logProbabilities()[position]);
      return Math.sqrt(doubt > LEAST_DOUBT ? doubt : LEAST_DOUBT);
    }
  }

  /**
   * A branch for each answer of a group that is stuck; none for any other group.
   *
   * @param uniform a random number in [0, 1)
   */
  public List<Branch> of(Group group, List<Group> step, double uniform) {
    double best = group.best();
    boolean mayImprove = best != full || step.stream().anyMatch(other -> other.best() > best);
    List<Branch> habits = mayImprove ? habits(group) : List.of();
    double total = habits.stream().mapToDouble(Branch::weight).sum();
    int count = group.answers().size();
    // Evenly spaced numbers reach more positions than independent ones.
    List<Branch> chosen = new ArrayList<>();
    double sum = 0;
    for (Branch habit : habits) {
      sum += habit.weight();
      while (chosen.size() < count && (chosen.size() + uniform) * total < sum * count) {
        chosen.add(habit);
      }
    }
    return chosen.size() == count ? chosen : List.of();
  }

  /** The tokens with which most of the group's best answers begin or end, by position. */
  private static List<Branch> habits(Group group) {
    double best = group.best();
    List<Completion> alike =
        IntStream.range(0, group.answers().size())
            .filter(i -> group.rewards()[i] == best)
            .mapToObj(group.answers()::get)
            .toList();
    int most = (int) Math.ceil(MOST * group.answers().size());
    List<Branch> habits = new ArrayList<>();
    for (int i = 0; i < alike.size() && alike.size() >= most; i++) {
      Completion answer = alike.get(i);
      int beginning = shared(alike, most, other -> commonBeginning(answer, other));
      int end = shared(alike, most, other -> commonEnd(answer, other));
      IntStream.range(0, answer.tokens().length)
          .filter(at -> at < beginning || at >= answer.tokens().length - end)
          .forEach(at -> habits.add(new Branch(answer, at)));
    }
    habits.sort(Comparator.comparingInt(Branch::position));
    return habits;
  }

  /** The length that so many of the answers reach. */
  private static int shared(List<Completion> answers, int many, ToIntFunction<Completion> length) {
    return answers.stream().mapToInt(length).sorted().toArray()[answers.size() - many];
  }

  private static int commonBeginning(Completion a, Completion b) {
    int differs = Arrays.mismatch(a.tokens(), b.tokens());
    return differs < 0 ? a.tokens().length : differs;
  }

  /** A stop token alone is nothing in common. */
  private static int commonEnd(Completion a, Completion b) {
    int[] x = a.tokens();
    int[] y = b.tokens();
    int same = 0;
    while (same < Math.min(x.length, y.length)
        && x[x.length - 1 - same] == y[y.length - 1 - same]) {
      same++;
    }
    return same > 1 ? same : 0;
  }

  /** The group with up to half of its answers replaced by the best ones found, if these beat it. */
  public static Group improved(Group group, List<Completion> found, double[] marks) {
    double best = Arrays.stream(marks).filter(Double::isFinite).reduce(group.best(), Math::max);
    List<Completion> answers = new ArrayList<>(group.answers());
    double[] rewards = group.rewards().clone();
    int replaced = 0;
    for (int i = 0; i < marks.length && replaced < rewards.length / 2; i++) {
      if (marks[i] == best && best > group.best()) {
        answers.set(replaced, found.get(i));
        rewards[replaced++] = best;
      }
    }
    return new Group(group.prompt(), answers, rewards);
  }
}
