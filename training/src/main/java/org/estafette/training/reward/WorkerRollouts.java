package org.estafette.training.reward;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  /** An answer that may have so many more tokens. */
  private record Unfinished(int index, Completion begun, int more) {
    Sampler.Draw after(Sampler.Draw first) {
      return new Sampler.Draw(
          joined(first.prompt(), begun.tokens()),
          more,
          CounterRandom.key(first.seed(), first.most()));
    }

    Completion followedBy(Completion rest) {
      int[] tokens = joined(begun.tokens(), rest.tokens());
      float[] all = Arrays.copyOf(begun.logProbabilities(), tokens.length);
      System.arraycopy(
          rest.logProbabilities(), 0, all, begun.tokens().length, rest.tokens().length);
      return new Completion(tokens, all, rest.ended());
    }

    private static int[] joined(int[] first, int[] second) {
      return IntStream.concat(IntStream.of(first), IntStream.of(second)).toArray();
    }
  }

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
    if (now.groups().isEmpty()) { return new Step(List.of(), 0, Map.of()); }
AnswerMonitor.Seen seen = monitor.add(now.groups(), now.answers(), grader.grade(now.groups()));
int tokens = now.groups().stream().mapToInt(group -> feed.tokensOf(group.problem())).sum();
return new Step(seen.groups(), tokens, seen.figures());
  }

  private Sampled sample(Sampler model, int shard, long step) {
    long began = System.nanoTime();
    int[] chosen = feed.examples(worker, shard, step);
    if (chosen.length == 0) {
      return new Sampled(List.of(), List.of(), 0);
    }
    int each = config.rewards().group();
    long ofRun = feed.ownData() ? step : step * feed.shards() + shard;
    SampledGroup[] finished = new SampledGroup[chosen.length];
    Completion[] answers = new Completion[chosen.length * each];
    int[] counts = new int[chosen.length];
    write(
        model,
        chosen,
        draws(chosen, CounterRandom.key(ANSWERS_KEY, config.seed(), shard, step)),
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

  /** Answers that turn out to reason go on in a second batch, so that the others stay cheap. */
  private void write(
      Sampler model, int[] chosen, List<Sampler.Draw> draws, Sampler.Listener listener) {
    double temperature = config.rewards().method().temperature();
    Set<Integer> stops = problems.parser().stops();
    List<Unfinished> open = new ArrayList<>();
    model.sample(
        draws,
        temperature,
        stops,
        (index, answer) -> {
          Question question = problems.questions().get(chosen[index / config.rewards().group()]);
          int more =
              answer.ended()
                  ? 0
                  : problems.answerTokens(question, answer.tokens()) - draws.get(index).most();
          if (more > 0) {
            open.add(new Unfinished(index, answer, more));
          } else {
            listener.finished(index, answer);
          }
        });
    if (!open.isEmpty()) {
      open.sort(Comparator.comparingInt(Unfinished::index));
      model.sample(
          open.stream().map(each -> each.after(draws.get(each.index()))).toList(),
          temperature,
          stops,
          (i, rest) -> listener.finished(open.get(i).index(), open.get(i).followedBy(rest)));
    }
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
