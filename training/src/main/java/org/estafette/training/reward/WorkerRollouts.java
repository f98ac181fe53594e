package org.estafette.training.reward;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.reward.Group;
import org.estafette.algorithm.reward.Redraws;
import org.estafette.algorithm.reward.RewardFigures;
import org.estafette.algorithm.reward.Rollouts;
import org.estafette.algorithm.train.StepSamples;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Feed;
import org.estafette.training.score.Problems;
import org.jspecify.annotations.Nullable;

/**
 * Samples the steps of one worker, and one step ahead while rewards are on their way.
 *
 * <p>A node sends each group to the coordinator, as the number of its problem and the IDs of its
 * tokens. If all rewards are built in, it judges the group itself without waiting, and the
 * coordinator checks its rewards.
 *
 * <p>If a function's rewards are still missing and the round has a further step, the node samples
 * that one first. So a round waits for the link at most in its last step. That wait counts as a
 * cost of the exchange, up to the time of sampling a step, and rounds grow with it as on a slow
 * link.
 */
final class WorkerRollouts implements Rollouts {
  private static final long ANSWERS_KEY = CounterRandom.key("sampled answers");

  /** A wait of this share of the time for sampling is preferred to stale answers. */
  private static final double PATIENCE = 0.02;

  private record Sampled(List<SampledGroup> groups, List<Completion> answers, long nanos) {}

  private static final long BRANCHES_KEY = CounterRandom.key("branches of answers");
  private static final Completion NOTHING = new Completion(new int[0], new float[0], false);

  /** An answer that is to be continued, with any token but the avoided one. */
  private record Begun(int problem, Completion tokens, long seed, int avoided) {}

  private final RunConfig config;
  private final Problems problems;
  private final Feed feed;
  private final int worker;
  private final Grader grader;
  private final AnswerMonitor monitor;
  private long groups;
  private long endOfRound;
  private @Nullable Sampled ahead;

  WorkerRollouts(
      RunConfig config,
      Problems problems,
      Feed feed,
      int worker,
      Grader grader,
      AnswerMonitor monitor) {
    this.config = config;
    this.problems = problems;
    this.feed = feed;
    this.worker = worker;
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
  public Step collect(Sampler model, StepSamples samples) {
    long began = System.nanoTime();
    Sampled now = ahead != null ? ahead : sample(model, samples);
    long patience = (long) (PATIENCE * (System.nanoTime() - began));
    ahead = null;
    if (samples.firstAfter(1) >= endOfRound) {
      // Sampling ahead hides no more than it takes, so longer rounds would not save the rest.
      grader.idle(now.groups(), now.nanos());
    } else if (grader.isLate(now.groups(), patience)) {
      ahead = sample(model, samples.after(1));
    }
    if (now.groups().isEmpty()) {
      return new Step(List.of(), 0, Map.of());
    }
    AnswerMonitor.Seen seen = monitor.add(now.groups(), now.answers(), grader.grade(now.groups()));
    int tokens = now.groups().stream().mapToInt(group -> feed.tokensOf(group.problem())).sum();
    Step first = new Step(seen.groups(), tokens, seen.figures());
    long step = StepNumbers.beginningAt(samples.first(), config.model().stepBatch());
    long seed = CounterRandom.key(BRANCHES_KEY, config.seed(), samples.shard(), step);
    return config.rewards().redraws() ? redrawn(first, now.groups(), model, seed) : first;
  }

  private Step redrawn(Step first, List<SampledGroup> sent, Sampler model, long seed) {
    Redraws redraws = new Redraws(config.rewards().full());
    List<Integer> stuck = new ArrayList<>();
    List<Begun> begun = new ArrayList<>();
    for (int i = 0; i < sent.size(); i++) {
      double uniform = CounterRandom.uniform(seed, i);
      List<Redraws.Branch> branches = redraws.of(first.groups().get(i), first.groups(), uniform);
      if (!branches.isEmpty()) {
        stuck.add(i);
      }
      for (Redraws.Branch branch : branches) {
        begun.add(
            new Begun(
                sent.get(i).problem(),
                branch.answer().first(branch.position()),
                CounterRandom.key(seed, i, begun.size()),
                branch.avoided()));
      }
    }
    List<Group> all = new ArrayList<>(first.groups());
    if (!stuck.isEmpty()) {
      Sampled again = sample(model, begun, sent.getFirst().step());
      double[] rewards = grader.grade(again.groups()).total();
      int from = 0;
      for (int i : stuck) {
        int to = from + config.rewards().group();
        double[] own = Arrays.copyOfRange(rewards, from, to);
        all.set(i, Redraws.improved(all.get(i), again.answers().subList(from, to), own));
        from = to;
        monitor.redrawn();
      }
    }
    Map<String, Double> figures = new LinkedHashMap<>(first.figures());
    figures.put(RewardFigures.REDRAWN, (double) stuck.size() / all.size());
    return new Step(all, first.tokens(), figures);
  }

  private Sampled sample(Sampler model, StepSamples samples) {
    int batch = config.model().stepBatch();
    long step = samples.first() / batch;
    int from = (int) (samples.first() % batch);
    int to = from + samples.count();
    List<Begun> begun = begin(samples.shard(), step, from, Math.min(to, batch));
    if (to > batch) {
      begun.addAll(begin(samples.shard(), step + 1, 0, to - batch));
    }
    return sample(model, begun, feed.ownData() ? step : step * feed.shards() + samples.shard());
  }

  /**
   * The empty answers to some samples of a whole step. An answer's seed follows from its place in
   * that step, so it does not depend on how the step is divided.
   */
  private List<Begun> begin(int shard, long step, int from, int to) {
    long seed = CounterRandom.key(ANSWERS_KEY, config.seed(), shard, step);
    int before = feed.examples(worker, shard, step, 0, from).length * config.rewards().group();
    List<Begun> begun = new ArrayList<>();
    for (int problem : feed.examples(worker, shard, step, from, to)) {
      for (int answer = 0; answer < config.rewards().group(); answer++) {
        long key = CounterRandom.key(seed, problem, before + begun.size());
        begun.add(new Begun(problem, NOTHING, key, Sampler.Draw.NONE));
      }
    }
    return begun;
  }

  /** Finishes whole groups of answers, and submits each group as soon as it can. */
  private Sampled sample(Sampler model, List<Begun> begun, long stepOfRun) {
    long began = System.nanoTime();
    int each = config.rewards().group();
    SampledGroup[] finished = new SampledGroup[begun.size() / each];
    Completion[] answers = new Completion[begun.size()];
    int[] counts = new int[finished.length];
    write(
        model,
        begun,
        (index, answer) -> {
          answers[index] = answer;
          int i = index / each;
          if (++counts[i] == each) {
            List<Completion> group = Arrays.asList(answers).subList(i * each, (i + 1) * each);
            finished[i] = submit(stepOfRun, begun.get(index), group);
          }
        });
    return new Sampled(List.of(finished), List.of(answers), System.nanoTime() - began);
  }

  /** Answers that turn out to reason go on in a second batch, so that the others stay cheap. */
  private void write(Sampler model, List<Begun> begun, Sampler.Listener listener) {
    if (begun.isEmpty()) {
      return;
    }
    List<Sampler.Draw> draws = begun.stream().map(this::draw).toList();
    SortedMap<Integer, Begun> open = new TreeMap<>();
    model.sample(
        draws,
        config.rewards().method().temperature(),
        problems.parser().stops(),
        (index, rest) -> {
          Begun first = begun.get(index);
          Completion answer = first.tokens().followedBy(rest);
          if (!answer.ended()
              && limit(first.problem(), answer) > limit(first.problem(), first.tokens())) {
            long seed = CounterRandom.key(first.seed(), draws.get(index).most());
            open.put(index, new Begun(first.problem(), answer, seed, Sampler.Draw.NONE));
          } else {
            listener.finished(index, answer);
          }
        });
    List<Integer> indices = List.copyOf(open.keySet());
    write(
        model,
        List.copyOf(open.values()),
        (i, answer) -> listener.finished(indices.get(i), answer));
  }

  private int limit(int problem, Completion begun) {
    return problems.answerTokens(problems.questions().get(problem), begun.tokens());
  }

  private Sampler.Draw draw(Begun begun) {
    int[] prompt = problems.questions().get(begun.problem()).prompt();
    int[] own = begun.tokens().tokens();
    return new Sampler.Draw(
        IntStream.concat(IntStream.of(prompt), IntStream.of(own)).toArray(),
        limit(begun.problem(), begun.tokens()) - own.length,
        begun.seed(),
        begun.avoided());
  }

  private SampledGroup submit(long step, Begun any, List<Completion> answers) {
    List<List<Integer>> tokens =
        answers.stream().map(answer -> IntStream.of(answer.tokens()).boxed().toList()).toList();
    Double entropy = StepFigures.entropy(answers);
    boolean redrawn = any.avoided() != Sampler.Draw.NONE;
    SampledGroup group =
        new SampledGroup(groups++, step, any.problem(), 0, tokens, List.of(), entropy, redrawn);
    grader.submit(group);
    return group;
  }
}
