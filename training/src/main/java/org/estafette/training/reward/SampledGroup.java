package org.estafette.training.reward;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answers to one problem. They are only numbers, so any machine with the problems can judge
 * them.
 *
 * @param id counts the groups of a worker
 * @param step of the run
 * @param problem its index in the training data
 * @param first the index of the first of these answers, since a long group travels in pieces
 * @param answers each with its stop token, unless it was cut off
 * @param claimed the rewards that the worker has given the whole group; empty if it waits for them
 * @param entropy of its tokens; null if the model has diverged
 * @param redrawn whether its answers were forced off their way, and so say nothing of the model
 */
public record SampledGroup(
    long id,
    long step,
    int problem,
    int first,
    List<List<Integer>> answers,
    List<Double> claimed,
    @Nullable Double entropy,
    boolean redrawn) {
  /** A token takes up to five bytes, and a control message has 256 KiB. */
  static final int PIECE_TOKENS = 45_000;

  public SampledGroup {
    answers = answers.stream().map(List::copyOf).toList();
    claimed = List.copyOf(claimed);
  }

  int[] tokens(int answer) {
    return answers.get(answer).stream().mapToInt(Integer::intValue).toArray();
  }

  SampledGroup with(int from, List<List<Integer>> others) {
    return new SampledGroup(id, step, problem, from, others, claimed, entropy, redrawn);
  }

  SampledGroup claiming(List<Double> rewards) {
    return new SampledGroup(id, step, problem, first, answers, rewards, entropy, redrawn);
  }

  /** Pieces that each fit into a message. */
  Stream<SampledGroup> pieces() {
    int each =
        Math.max(1, PIECE_TOKENS / answers.stream().mapToInt(List::size).reduce(1, Math::max));
    return IntStream.iterate(0, from -> from < answers.size(), from -> from + each)
        .mapToObj(from -> with(from, answers.subList(from, Math.min(from + each, answers.size()))));
  }
}
