package org.estafette.training.run;

import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Documents;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.cache.UserCache;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.Engine;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.Datasets;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.SettledData;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.method.ConfiguredGraph;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.model.AdapterSettings;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.RunSize;
import org.estafette.training.model.VocabularyCheck;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.ConfigAdvice;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.Planner;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.plan.UnusedKeys;
import org.estafette.training.process.Processes;
import org.estafette.training.reward.RunRewards;
import org.estafette.training.score.RewardProcess;
import org.estafette.training.score.Scoring;
import org.jspecify.annotations.Nullable;

/**
 * What a node opens to plan a run: the data, the devices and the description of the model. The run
 * is planned again after each step, so that a refusal comes as early as it can.
 */
public final class RunInputs implements AutoCloseable {
  private final RunPlan plan;
  private final Feed feed;
  private final RewardProcess functions;
  private final Optional<RunRewards> rewards;
  private final ConfiguredModel model;
  private final ChosenEngine engine;
  private final @Nullable Processes processes;
  private final Consumer<Notice> notices;
  private final RefCount users = new RefCount(this::free);
  private volatile Runnable afterClose = () -> {};

  private RunInputs(
      SettledData data,
      Facts facts,
      RewardProcess functions,
      Optional<RunRewards> rewards,
      ChosenEngine engine,
      @Nullable Processes processes,
      Consumer<Notice> notices) {
    RunConfig config = data.config();
    this.model =
        new ConfiguredModel(
            config, config.model(), data.dataset(), engine.devices().of(0), notices);
    this.plan = Planner.plan(config, facts.with(model.spec().facts()));
    this.feed = new Feed(plan, data.dataset(), data.run());
    this.functions = functions;
    this.rewards = rewards;
    this.engine = engine;
    this.processes = processes;
    this.notices = notices;
  }

  /**
   * Opens the inputs and plans the run.
   *
   * @param notices receives warnings and hints for the user, one sentence each
   * @param processes that train for the workers of this node, and are closed with the result; null
   *     if they train in this JVM
   * @throws UnreadableDataException if the data cannot be read
   * @throws ConfigException if the run cannot be planned for this node
   */
  public static RunInputs open(
      RunConfig config,
      DataUse use,
      ReadProgress progress,
      Consumer<Notice> notices,
      @Nullable Processes processes)
      throws UnreadableDataException {
    Consumer<Notice> once = Notices.once(notices); // Data and model may be opened twice.
    Facts facts =
        Facts.NONE
            .with(Circumstance.PROGRAM, processes != null)
            .with(Circumstance.MEASURING, use instanceof DataUse.Measured);
    boolean settled =
        use instanceof DataUse.Recorded
            || use instanceof DataUse.Joined
            || use instanceof DataUse.Own;
    RunPlan first = Planner.plan(config, facts.with(Circumstance.OPEN_LENGTH, !settled));
    checkMethods(first, once);
    config.notes().forEach(hint -> once.accept(Notice.note(hint)));
    UnusedKeys.report(config, once);
    ConfigAdvice.advise(config, once);
    UserCache.limit(config.network().files().cacheSize());
    RewardProcess functions = new RewardProcess();
    try (ChosenEngine.Search search = new ChosenEngine.Search(first, once)) {
      facts = facts.with(Circumstance.TORCH, search.requiresTorch());
      Planner.plan(config, facts.with(Circumstance.OPEN_LENGTH, !settled));
      SettledData read = use.read(config, new Datasets(facts, progress, once));
      Dataset dataset = read.dataset();
      VocabularyCheck.check(read.config(), dataset, once);
      facts = facts.with(new Facts.Data(Feed.isPreferences(dataset), Documents.areIn(dataset)));
      Planner.plan(read.config(), facts);
      SettledData data =
          use instanceof DataUse.New ? extended(begun(read, once), true) : extended(read, false);
      UnusedKeys.report(config, data.dataset(), once);
      Optional<RunRewards> rewards =
          config.rewards().enabled() && !(use instanceof DataUse.Measured)
              ? Optional.of(
                  new RunRewards(Planner.plan(data.config(), facts), data, use, functions, once))
              : Optional.empty();
      checkScore(data, use, functions, once);
      ChosenEngine engine = search.finish(!(use instanceof DataUse.Measured));
      try {
        facts = facts.with(Circumstance.TORCH, engine.isTorch());
        RunInputs inputs = new RunInputs(data, facts, functions, rewards, engine, processes, once);
        if (use instanceof DataUse.New) {
          for (RunExtension extension : Extensions.all(RunExtension.class)) {
            extension.announce(data.config(), inputs.feed.budget().steps(), once);
          }
        }
        return inputs;
      } catch (RuntimeException e) {
        engine.close();
        throw e;
      }
    } catch (RuntimeException e) {
      functions.close();
      throw e instanceof IllegalArgumentException
          ? new ConfigException(String.valueOf(e.getMessage()))
          : e;
    }
  }

  private static SettledData extended(SettledData read, boolean begins) {
    SettledData data = read;
    for (RunExtension extension : Extensions.all(RunExtension.class)) {
      data = extension.settle(data, begins);
    }
    return data;
  }

  /** A new run chooses which embeddings to train, even if its settings copy another run's. */
  private static SettledData begun(SettledData read, Consumer<Notice> notices) {
    Settings settings = AdapterSettings.of(read.config(), read.dataset(), notices);
    return new SettledData(read.config().with(settings), read.dataset());
  }

  /** Tries the score before the first step, so that it cannot fail only after the last. */
  private static void checkScore(
      SettledData data, DataUse use, RewardProcess functions, Consumer<Notice> notices) {
    RunConfig config = data.config();
    boolean typed = config.isSet("evaluation.score") || config.isSet("evaluation.reward");
    if (!config.output().evaluation().judge().isEmpty()
        && (use instanceof DataUse.New || (typed && !(use instanceof DataUse.Measured)))) {
      Scoring.ofRun(config, data.dataset(), functions, notices).rehearse(notices);
    }
  }

  /** Makes each method once, so that wrong options are reported before the data is read. */
  private static void checkMethods(RunPlan plan, Consumer<Notice> notices) {
    RunConfig config = plan.config();
    if (plan.exchange() == ExchangeKind.PEERS) {
      ConfiguredPeers.check(config);
      ConfiguredGraph.check(config, notices);
    } else {
      ConfiguredMethods.check(config);
    }
    if (plan.exchange() == ExchangeKind.OWN) {
      CustomExchange.strategy(config);
    }
    ConfiguredMethods.checkRounds(config);
  }

  /** The run's plan. Its configuration has the settings that follow from the data. */
  public RunPlan plan() {
    return plan;
  }

  /** Has the last {@link #close} run {@code release}, which gives up the files that were read. */
  public void afterClose(Runnable release) {
    afterClose = release;
  }

  public Feed feed() {
    return feed;
  }

  /** What an engine is made from, for a plan and a model that may differ from those here. */
  Engine.Setup engineSetup(
      RunPlan of, ConfiguredModel sized, RunSize size, boolean streams, Consumer<Notice> to) {
    return new Engine.Setup(
        of, feed, rewards.map(RewardTask.class::cast), sized, size, streams, devices(), to);
  }

  Optional<RunRewards> rewards() {
    return rewards;
  }

  RewardProcess functions() {
    return functions;
  }

  /** The model at its configured size. */
  public ConfiguredModel model() {
    return model;
  }

  public WorkerDevices devices() {
    return engine.devices();
  }

  /**
   * Whether this machine may quantize the frozen model on its own. A GPU with a quantized base is
   * worth more than a CPU with an exact one, unless the run has chosen the format.
   */
  boolean mayRoundBase() {
    return engine.torch() != null && plan.config().model().base().isEmpty();
  }

  ChosenEngine engine() {
    return engine;
  }

  @Nullable Processes processes() {
    return processes;
  }

  public Consumer<Notice> notices() {
    return notices;
  }

  void retain() {
    users.retain();
  }

  /** The inputs stay open until the parts that were built from them are closed too. */
  @Override
  public void close() {
    users.release();
  }

  private void free() {
    if (processes != null) {
      processes.close();
    }
    functions.close();
    model.close();
    engine.close();
    StreamedCorpus.close(feed.dataset());
    afterClose.run();
  }
}
