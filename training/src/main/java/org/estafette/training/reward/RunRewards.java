package org.estafette.training.reward;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.reward.Grpo;
import org.estafette.algorithm.reward.RewardSteps;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.algorithm.reward.Rollouts;
import org.estafette.algorithm.reward.Turns;
import org.estafette.algorithm.train.StepSource;
import org.estafette.format.chat.Question;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.SettledData;
import org.estafette.training.plan.PlanExtension;
import org.estafette.training.plan.ProtectionKind;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.score.Problems;
import org.estafette.training.score.RewardProcess;
import org.estafette.training.score.Rewards;
import org.jspecify.annotations.Nullable;

/** The problems and rewards of a run, which all workers of a node share. */
public final class RunRewards implements RewardTask {

  private final RunConfig config;
  private final Problems problems;

  private final Feed feed;

  private final Size size;
  private final AnswerMonitor monitor;

  /** Whether this node's answers go to the coordinator. */
  private final boolean sends;

  private final boolean nodesKeepAnswers;

  /** Null if only the coordinator judges. */
  private final @Nullable LocalGrader grader;

  private final Map<Integer, Grader> connected = new ConcurrentHashMap<>();

  /** Throws {@link ConfigException} if the rewards cannot work with this data or machine. */
  public RunRewards(
      RunPlan plan,
      SettledData data,
      DataUse use,
      RewardProcess process,
      Consumer<Notice> notices) {
    if (!(data.dataset() instanceof ExampleDataset examples && Problems.areIn(examples))) {
      throw new ConfigException(
          "--reward with data that has no problems (expected records with a prompt, or chats, in"
              + " JSON, CSV, Parquet or Arrow, and data.problems = true)");
    }
    this.config = plan.config();
    this.problems = new Problems(config, examples);
    this.feed = new Feed(plan, examples, data.run());
    this.size =
        new Size(
            config.model().stepBatch(),
            config.rewards().group(),
            most(question -> question.prompt().length),
            most(problems::answerTokens),
            most(question -> question.prompt().length + problems.reasonedTokens(question)));
    long steps = feed.budget().steps();
    double epochs = (double) steps * size.problems() / problems.questions().size();
    String kept = whyAnswersStay(plan);
    boolean node = use instanceof DataUse.Joined || use instanceof DataUse.Own;
    this.nodesKeepAnswers = !kept.isEmpty();
    this.sends = node && kept.isEmpty();
    List<String> functions =
        config.rewards().scores().stream()
            .filter(EvaluationSection::isReward)
            .map(RewardsSection::nameOf)
            .toList();
    if (sends && !functions.isEmpty()) {
      this.grader = null;
      String text = "the coordinator computes the rewards of this node's answers";
      String unused =
          config.rewards().functions().isEmpty() ? "" : ", so --reward is not used here";
      notices.accept(Notice.of(Label.REWARD, text + unused));
    } else {
      if (node && !sends) {
        notices.accept(
            Notice.of(
                Label.REWARD,
                "this node sends no answers and computes their rewards itself, because " + kept));
      }
      this.grader =
          new LocalGrader(
              problems,
              new Rewards(config, problems, process),
              new FailureStreak(size),
              step -> process.reached(step, steps, epochs),
              notices);
    }

    List<Question> cramped =
        problems.questions().stream()
            .filter(question -> problems.answerTokens(question) < problems.wantedTokens(question))
            .toList();
    boolean limitSuffices = problems.limit().isSufficient() && cramped.isEmpty();
    this.monitor =
        new AnswerMonitor(
            problems,
            new Diagnosis(
                functions, config.rewards().full(), limitSuffices, sends ? _ -> {} : notices),
            new RecentFigures(steps, size.problems()));
    describeLimit(cramped, notices);
    checkRoomToEnd(notices);
    if (!node && config.rewards().scores().equals(List.of("exact"))) {
      notices.accept(
          Notice.note(
              "unless the model is to reason first, a fine-tune on the expected answers tends to"
                  + " learn them at least as well; try --score exact in place of --reward, with"
                  + " --fields completion=FIELD"));
    }
  }

  /** Empty if a node sends its answers to the coordinator. */
  private String whyAnswersStay(RunPlan plan) {
    if (feed.ownData()) {
      return "it has data of its own";
    } else if (!plan.has(ProtectionKind.NONE)) {
      return "they would reveal what "
          + Extensions.first(PlanExtension.class, PlanExtension::protectingSettings)
              .orElse("the settings")
          + " protect";
    }
    return most(problems::reasonedTokens) > SampledGroup.PIECE_TOKENS
        ? "a message holds only " + SampledGroup.PIECE_TOKENS + " tokens (--answer-tokens)"
        : "";
  }

  private int most(ToIntFunction<Question> tokens) {
    return problems.questions().stream().mapToInt(tokens).max().orElseThrow();
  }

  private void describeLimit(List<Question> cramped, Consumer<Notice> notices) {
    notices.accept(
        Notice.of(
            Label.REWARD,
            Texts.format(
                "an answer may have up to %,d tokens (--answer-tokens), %s",
                most(problems::wantedTokens), problems.limit().reason())));
    int reasoned = most(problems::reasonedTokens);
    if (reasoned > size.answerTokens()) {
      String text = Texts.format("one that begins to reason may have %,d", reasoned);
      notices.accept(Notice.of(Label.CONTINUED, text));
    }
    if (!cramped.isEmpty()) {
      notices.accept(
          Notice.caution(
              Texts.format(
                  "the context of %,d tokens (--context) leaves less room than that for %,d of %,d"
                      + " problems; the first is in %s",
                  config.model().context(),
                  cramped.size(),
                  problems.questions().size(),
                  VisibleText.of(cramped.getFirst().place()))));
    }
  }

  /** A limit that only just holds the expected text would make every right answer a cut one. */
  private void checkRoomToEnd(Consumer<Notice> notices) {
    int limit = config.output().evaluation().answerTokens();
    // A right number may be much shorter than a solution.
    Set<String> concerned = limit == 1 ? Set.of("exact", "json", "number") : Set.of("exact");
    if (limit > 0
        && config.rewards().scores().stream().anyMatch(concerned::contains)
        && problems.questions().stream().allMatch(question -> question.answer().length > limit)) {
      notices.accept(
          Notice.caution(
              Texts.format(
                  "no expected answer ends within --answer-tokens %d, and an answer that is cut off"
                      + " counts as wrong; with its stop token, the longest has %,d tokens",
                  limit, most(question -> question.answer().length))));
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

  /** The best and the worst answer of the latest groups that this process has seen. */
  public List<RewardedAnswer> latest() {
    return monitor.latest();
  }

  /** The figures of the latest steps that this process has seen, for display. */
  public Map<String, Double> recentFigures() {
    return monitor.figures();
  }

  @Override
  public StepSource<Turns> steps(int worker, Sampler model) {
    return new RewardSteps(rollouts(worker), model, config.rewards().advantages(), method());
  }

  Rollouts rollouts(int worker) {
    Grader chosen = Objects.requireNonNull(sends ? connected.get(worker) : grader);
    return new WorkerRollouts(config, problems, feed, worker, chosen, monitor);
  }

  /**
   * Gives a worker its way to the coordinator, before its trainer is made.
   *
   * @param coordinator must not block, and may lose what it gets
   * @return receives the id and the rewards of a group
   */
  public BiConsumer<Long, List<Double>> connect(int worker, Consumer<SampledGroup> coordinator) {
    RemoteGrader remote = new RemoteGrader(coordinator);
    connected.put(worker, grader == null ? remote : remote.checking(grader));
    return remote::receive;
  }

  /**
   * The wait for rewards at the end of a connected worker's latest round, as far as a further step
   * would have filled it.
   */
  public long idleNanos(int worker) {
    return Objects.requireNonNull(connected.get(worker)).idleNanos();
  }

  /** Whether even nodes with the run's data send no answers. */
  public boolean nodesKeepAnswers() {
    return nodesKeepAnswers;
  }

  /**
   * The coordinator's end for the answers of one worker.
   *
   * @param vocabulary of the model
   * @param own whether the run has started that worker, so that a failure is the reward's fault
   */
  public GradingQueue queue(int vocabulary, boolean own, GradingQueue.Listener listener) {
    return new GradingQueue(
        new AnswerCheck(problems, size, vocabulary),
        Objects.requireNonNull(grader),
        monitor,
        own,
        listener);
  }
}
