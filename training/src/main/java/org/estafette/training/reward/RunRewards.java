package org.estafette.training.reward;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.actor.config.ConfigException;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.reward.Group;
import org.estafette.algorithm.reward.Grpo;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.algorithm.reward.Rollouts;
import org.estafette.format.chat.Question;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.SettledData;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.score.Answer;
import org.estafette.training.score.Grades;
import org.estafette.training.score.Problems;
import org.estafette.training.score.RewardProcess;
import org.estafette.training.score.Rewards;

/** The problems and rewards of a run, which all workers of a node share. */
public final class RunRewards implements RewardTask {
  private static final long ANSWERS_KEY = CounterRandom.key("sampled answers");

  /** Groups of a step whose best and worst answer are kept for display. */
  private static final int SHOWN_GROUPS = 2;

  private final RunConfig config;
  private final Problems problems;

  /** Its batches have the numbers of the problems. */
  private final Feed numbers;

  private final Size size;
  private final Grader grader;
  private final Diagnosis diagnosis;
  private final RecentFigures recent;
  private volatile Supplier<List<RewardedAnswer>> latest = List::of;

  /**
   * @throws ConfigException if the rewards cannot work with this data, or on this machine
   */
  public RunRewards(
      RunPlan plan, SettledData data, RewardProcess process, Consumer<Notice> notices) {
    if (!(data.dataset() instanceof ExampleDataset examples && Problems.areIn(examples))) {
      throw new ConfigException(
          "--reward with data that has no problems (expected records with a prompt, or chats, in"
              + " JSON, CSV, Parquet or Arrow, and data.problems = true)");
    }
    this.config = plan.config();
    this.problems = new Problems(config, examples);
    this.numbers = new Feed(plan, examples.numbered(), data.run());
    this.size =
        new Size(
            config.model().stepBatch(),
            config.rewards().group(),
            most(question -> question.prompt().length),
            most(problems::answerTokens),
            most(question -> question.prompt().length + problems.answerTokens(question)));
    long steps = numbers.budget().steps();
    double epochs = (double) steps * size.problems() / problems.questions().size();
    this.recent = new RecentFigures(steps);
    this.grader =
        new LocalGrader(
            problems,
            new Rewards(config, problems, process),
            step -> process.reached(step, steps, epochs),
            notices);
    double full =
        config.rewards().weights().stream()
            .map(weight -> Math.max(0, weight))
            .reduce(0.0, Double::sum);
    List<Question> cramped =
        problems.questions().stream()
            .filter(question -> problems.answerTokens(question) < problems.wantedTokens(question))
            .toList();
    this.diagnosis =
        new Diagnosis(full, problems.limit().isSufficient() && cramped.isEmpty(), notices);
    describeLimit(cramped, notices);
  }

  private int most(ToIntFunction<Question> tokens) {
    return problems.questions().stream().mapToInt(tokens).max().orElseThrow();
  }

  private void describeLimit(List<Question> cramped, Consumer<Notice> notices) {
    notices.accept(
        Notice.of(
            Label.REWARD,
            String.format(
                Locale.ROOT,
                "an answer may have up to %,d tokens (--answer-tokens), %s",
                most(problems::wantedTokens),
                problems.limit().reason())));
    if (!cramped.isEmpty()) {
      notices.accept(
          Notice.caution(
              String.format(
                  Locale.ROOT,
                  "the context of %,d tokens (--context) leaves less room than that for %,d of %,d"
                      + " problems; the first is in %s",
                  config.model().context(),
                  cramped.size(),
                  problems.questions().size(),
                  VisibleText.of(cramped.getFirst().place()))));
    }
  }

  @Override
  public Grpo method() {
    return config.rewards().method();
  }

  @Override
  public Size size() {
    return size;
  }

  /** Some answers of this process's latest step: the best and the worst of its first groups. */
  public List<RewardedAnswer> latest() {
    return latest.get();
  }

  /** The figures of this process's latest steps, for display. */
  public Map<String, Double> recentFigures() {
    return recent.means();
  }

  @Override
  public Rollouts rollouts(int worker) {
    BatchSource source = numbers.batches(worker);
    Batch.Tokens batch = (Batch.Tokens) numbers.dataset().newBatch(size.problems());
    return (model, shard, step) -> {
      source.fill(batch, shard, step);
      int[] chosen =
          IntStream.range(0, batch.size())
              .map(row -> row * batch.length())
              .filter(at -> batch.targets()[at] != Batch.Tokens.PADDING)
              .map(at -> batch.inputs()[at])
              .toArray();
      if (chosen.length == 0) {
        return new Rollouts.Step(List.of(), Map.of());
      }
      List<Completion> answers =
          sample(model, chosen, CounterRandom.key(ANSWERS_KEY, config.seed(), shard, step));
      return reward(chosen, answers, numbers.ownData() ? step : step * numbers.shards() + shard);
    };
  }

  private List<Completion> sample(Sampler model, int[] chosen, long seed) {
    List<Sampler.Draw> draws = new ArrayList<>();
    for (int problem : chosen) {
      Question question = problems.questions().get(problem);
      int most = problems.answerTokens(question);
      for (int answer = 0; answer < size.group(); answer++) {
        draws.add(
            new Sampler.Draw(
                question.prompt(), most, CounterRandom.key(seed, problem, draws.size())));
      }
    }
    return model.sample(draws, method().temperature(), problems.parser().stops());
  }

  private Rollouts.Step reward(int[] chosen, List<Completion> answers, long step) {
    int each = size.group();
    Grades grades =
        grader.grade(
            IntStream.range(0, answers.size())
                .mapToObj(i -> new Grader.Attempt(chosen[i / each], answers.get(i).tokens()))
                .toList(),
            step);
    List<Group> groups = new ArrayList<>();
    for (int problem : chosen) {
      int from = groups.size() * each;
      Group group =
          new Group(
              problems.questions().get(problem).prompt(),
              answers.subList(from, from + each),
              finite(Arrays.copyOfRange(grades.total(), from, from + each)));
      groups.add(group);
      if (grades.failed().nextClearBit(from) < from + each) {
        diagnosis.add(
            group,
            group.answers().stream()
                .map(answer -> problems.answer(problem, answer.tokens()))
                .toList());
      }
    }
    latest =
        () ->
            IntStream.range(0, chosen.length)
                .limit(SHOWN_GROUPS)
                .boxed()
                .flatMap(i -> shown(chosen[i], groups.get(i)))
                .distinct()
                .toList();
    Map<String, Double> figures = StepFigures.of(groups, grades);
    recent.add(figures);
    return new Rollouts.Step(groups, figures);
  }

  /** A reward of −∞ becomes 1 less than the lowest other one, since an advantage must be finite. */
  private static double[] finite(double[] rewards) {
    double worst = Arrays.stream(rewards).filter(Double::isFinite).min().orElse(Double.NaN) - 1;
    return Arrays.stream(rewards)
        .map(reward -> Double.isInfinite(reward) ? worst : reward)
        .toArray();
  }

  private Stream<RewardedAnswer> shown(int problem, Group group) {
    List<Integer> ranked =
        IntStream.range(0, size.group())
            .boxed()
            .sorted(Comparator.comparingDouble(i -> -group.rewards()[i]))
            .toList();
    return Stream.of(ranked.getFirst(), ranked.getLast())
        .map(i -> {
          Answer answer = problems.answer(problem, group.answers().get(i).tokens());
          return new RewardedAnswer(
              problems.text(answer.question()),
              answer.expected().shown(),
              answer.written().shown(),
              group.rewards()[i],
              !answer.ended());
        });
  }
}
