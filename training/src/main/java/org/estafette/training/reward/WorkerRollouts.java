package org.estafette.training.reward;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.reward.Rollouts;
import org.estafette.format.chat.Question;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Feed;
import org.estafette.training.score.Problems;
import org.jspecify.annotations.Nullable;

/** Samples the steps of one worker, and one step ahead while rewards are on their way. */
final class WorkerRollouts implements Rollouts {
  private static final long ANSWERS_KEY = CounterRandom.key("sampled answers");

  /** A wait of this share of the time for sampling is preferred to stale answers. */
  private static final double PATIENCE = 0.02;

  private record Sampled(List<SampledGroup> groups, List<Completion> answers, long nanos) {}

  private final RunConfig config;
  private final Problems problems;
  private final Feed numbers;
  private final BatchSource source;
  private final Batch.Tokens batch;
  private final Grader grader;
  private final AnswerMonitor monitor;
  private long groups;
  private long endOfRound;
  private @Nullable Sampled ahead;

  /**
   * @param numbers whose batches have the numbers of the problems
   */
  WorkerRollouts(
      RunConfig config,
      Problems problems,
      Feed numbers,
      int worker,
      Grader grader,
      AnswerMonitor monitor) {
    this.config = config;
    this.problems = problems;
    this.numbers = numbers;
    this.source = numbers.batches(worker);
    this.batch = (Batch.Tokens) numbers.dataset().newBatch(config.model().stepBatch());
    this.grader = grader;
    this.monitor = monitor;
  }

  @Override
  public void beginRound(long end) {
    endOfRound = end;
    ahead = null;
    grader.beginRound();
  }

  @Override
  public Step collect(Sampler model, int shard, long step) {
    long began = System.nanoTime();
    Sampled now = ahead != null ? ahead : sample(model, shard, step);
    long patience = (long) (PATIENCE * (System.nanoTime() - began));
    ahead = null;
    if (step + 1 >= endOfRound) {
      // Sampling ahead hides no more than it takes, so longer rounds would not save the rest.
      grader.idle(now.groups(), now.nanos());
    } else if (grader.isLate(now.groups(), patience)) {
      ahead = sample(model, shard, step + 1);
    }
    return now.groups().isEmpty()
        ? new Step(List.of(), Map.of())
        : monitor.add(now.groups(), now.answers(), grader.grade(now.groups()));
  }

  private Sampled sample(Sampler model, int shard, long step) {
    long began = System.nanoTime();
    source.fill(batch, shard, step);
    int[] chosen =
        IntStream.range(0, batch.size())
            .map(row -> row * batch.length())
            .filter(at -> batch.targets()[at] != Batch.Tokens.PADDING)
            .map(at -> batch.inputs()[at])
            .toArray();
    if (chosen.length == 0) {
      return new Sampled(List.of(), List.of(), 0);
    }
    int each = config.rewards().group();
    long ofRun = numbers.ownData() ? step : step * numbers.shards() + shard;
    SampledGroup[] finished = new SampledGroup[chosen.length];
    Completion[] answers = new Completion[chosen.length * each];
    int[] counts = new int[chosen.length];
    model.sample(
        draws(chosen, CounterRandom.key(ANSWERS_KEY, config.seed(), shard, step)),
        config.rewards().method().temperature(),
        problems.parser().stops(),
        (index, answer) -> {
          answers[index] = answer;
          int i = index / each;
          if (++counts[i] == each) {
            finished[i] =
                submit(ofRun, chosen[i], Arrays.asList(answers).subList(i * each, (i + 1) * each));
          }
        });
    return new Sampled(List.of(finished), List.of(answers), System.nanoTime() - began);
  }

  private List<Sampler.Draw> draws(int[] chosen, long seed) {
    List<Sampler.Draw> draws = new ArrayList<>();
    for (int problem : chosen) {
      Question question = problems.questions().get(problem);
      int most = problems.answerTokens(question);
      for (int answer = 0; answer < config.rewards().group(); answer++) {
        draws.add(
            new Sampler.Draw(
                question.prompt(), most, CounterRandom.key(seed, problem, draws.size())));
      }
    }
    return draws;
  }

  private SampledGroup submit(long step, int problem, List<Completion> answers) {
    List<List<Integer>> tokens =
        answers.stream().map(answer -> IntStream.of(answer.tokens()).boxed().toList()).toList();
    SampledGroup group = new SampledGroup(groups++, step, problem, 0, tokens, List.of());
    grader.submit(group);
    return group;
  }
}
