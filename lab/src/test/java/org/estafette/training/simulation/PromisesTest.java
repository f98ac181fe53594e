package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.loss.LossProvider;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.server.ServerState;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.history.Findings;
import org.estafette.history.HistoryListener;
import org.estafette.history.PeerEvent;
import org.estafette.history.PeerHistoryChecker;
import org.estafette.history.PeerRecorder;
import org.estafette.history.Violation;
import org.estafette.memory.FlatVector;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.feed.DataUse;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.SavedCounters;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.Objective;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.text.Json;
import org.estafette.training.validation.RunJudge;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * For every strategy and objective, with workers that join, leave and die, and with stops and
 * resumes: the steps that are counted are in the saved model, and each example is used as often as
 * the epochs say, or else the verdict names the difference.
 */
final class PromisesTest {
  private static final String MODEL = PretrainedModelsTest.folder("stories260K").toString();
  private static final int RECORDS = 43;
  private static final int EPOCHS = 2;

  @TempDir Path dir;

  static Stream<String> strategies() {
    Stream<String> crowds =
        Stream.of(
                "async outer.rule=sgd",
                "sync outer.rule=sgd",
                "gossip topology.kind=elastic",
                "relay topology.kind=elastic relay.form=sweep")
            .map(kind ->
                "strategy="
                    + kind
                    + " outer.weight=by-agreement local-steps.schedule=by-cost"
                    + " local-steps.use-all=false");
    return Stream.concat(
        Stream.of(ExchangeKind.values()).flatMap(PromisesTest::strategies), crowds);
  }

  private static Stream<String> strategies(ExchangeKind kind) {
    return switch (kind) {
      case ASYNC ->
          Stream.of(
              "strategy=async",
              "strategy=async exchange.overlap=true local-steps.schedule=by-cost",
              "strategy=async simulation.regions.servers=true simulation.regions.count=2"
                  + " regions.pushes=2");
      case SYNC -> Stream.of("strategy=sync", "strategy=sync local-steps.schedule=by-cost");

      case PEERS ->
          Stream.concat(methods("gossip", MethodKind.GOSSIP), methods("relay", MethodKind.RELAY));
      case OWN -> Stream.of(); // It is the user's code that hands out and applies the rounds.
    };
  }

  private static Stream<String> methods(String strategy, MethodKind<PeerProvider> kind) {
    return kind.methods().all().stream()
        .flatMap(method ->
            method.paces().stream()
                .sorted()
                .map(pace ->
                    "strategy="
                        + strategy
                        + " "
                        + kind.key()
                        + "="
                        + method.methodInfo().name()
                        + switch (pace) {
                          case SYNCHRONOUS -> "";
                          case OVERLAPPED -> " " + strategy + ".overlap=true";
                          case ASYNCHRONOUS -> " " + strategy + ".asynchronous=true";
                        }));
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void aRunShouldDoWhatItSays(String strategy) throws IOException {
    check(strategy, 0, 1);
  }

  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("strategies")
  void aRunShouldDoWhatItSaysWithManySeeds(String strategy) throws IOException {
    check(strategy, 1, 25);
  }

  @Test
  void twoSlowNeighboursShouldNotBothLeaveWithTheirLastRounds() throws IOException {
    String gossip =
        strategies()
            .filter(s -> s.contains("gossip topology.kind=elastic"))
            .findAny()
            .orElseThrow();
    check(gossip, 16, 17);
  }

  private void check(String strategy, int from, int to) throws IOException {
    for (int seed = from; seed < to; seed++) {
      for (Objective objective : Objective.values()) {
        try {
          new Case(strategy, objective, seed).run();
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError(strategy + ", " + objective + ", seed " + seed + ": " + e, e);
        }
      }
    }
  }

  /** The built-in ones need a classifier. */
  public static final class OtherLoss implements LossProvider {
    @Override
    public Loss create(Request request) {
      return (model, device) -> model;
    }
  }

  /** One run, which is stopped and resumed until it has finished. */
  private final class Case {
    private final String strategy;
    private final Objective objective;
    private final SplittableRandom random;
    private final boolean regions;
    private final boolean byEpochs;
    private final boolean kills;
    private final List<MarkingTrainer.Round> trained = new ArrayList<>();
    private final List<MarkingTrainer.Round> counted = new ArrayList<>();

    private final List<PeerHistoryChecker.Part> history = new ArrayList<>();

    private @Nullable ServerState saved;
    private @Nullable SavedCounters counters;

    Case(String strategy, Objective objective, int seed) {
      this.strategy = strategy;
      this.objective = objective;
      this.random = new SplittableRandom(Objects.hash(strategy, objective.name(), seed));
      this.regions = strategy.contains("regions");
      this.byEpochs = !regions && random.nextInt(4) > 0;
      this.kills = random.nextBoolean();
    }

    void run() throws IOException {
      for (int part = 0; saved == null || !saved.finished(); part++) {
        assertThat(part).as("starts").isLessThan(5);
        boolean disturbed = part < 3;
        try (RunParts parts =
            RunBuilder.open(config(disturbed), DataUse.NEW, ReadProgress.NONE, _ -> {})) {
          assertThat(parts.plan().has(objective)).isTrue();
          assertThat(parts.budget().byEpochs()).isEqualTo(byEpochs);
          runPart(parts, disturbed);
        }
      }
      Findings findings = new Findings();
      PeerHistoryChecker.Counts counts = PeerHistoryChecker.check(history, findings);
      assertThat(findings.violations()).isEmpty();
      if (!history.isEmpty()) {
        assertThat(findings.checked()).containsKey(Violation.Guarantee.NO_SAMPLE_MISSING);
        assertThat(counts.messages().inFlight()).isZero();
      }
    }

    private RunConfig config(boolean disturbed) throws IOException {
      // D² refuses rings of an even size.
      int workers = regions ? 4 : strategy.contains("=d2") ? 3 : random.nextInt(1, 7);
      Map<String, String> keys = new HashMap<>();
      set(
          keys,
          strategy + " tuning=off model.batch=1 workers.step-seconds=1 simulation.jitter=0.3");
      set(keys, "evaluation.every=1 evaluation.batches=1 evaluation.sample=0");
      set(keys, "guard.norm-factor=off"); // Any mark is large beside a model of zeros.
      set(keys, byEpochs ? "epochs=" + EPOCHS : "shards.count=8 tokens=1200");
      keys.put(
          "loss.kind",
          objective == Objective.OTHER ? Json.line(OtherLoss.class.getName()) : "auto");
      set(keys, "model.lora.rank=1 model.context=64 data.pack-tokens=1");
      keys.put("rewards.scores", objective == Objective.REWARDS ? "[exact]" : "[]");
      keys.put("model.kind", PretrainedProvider.KIND);
      keys.put(
          "model.pretrained.config", Json.line(ModelFolder.open(Path.of(MODEL)).form().text()));
      keys.put("model.init", MODEL);
      keys.put("data.tokenizer", MODEL);
      keys.put("data.path", records("train", 0, RECORDS));
      keys.put("data.validation", records("held-out", RECORDS, RECORDS + 2));
      keys.put("workers.count", "" + workers);
      keys.put("workers.speeds", list(workers, () -> "" + random.nextDouble(0.2, 1)));
      keys.put("local-steps.count", "" + random.nextInt(1, 4));
      keys.put("simulation.latency", random.nextInt(3) * 400 + "ms");
      if (disturbed && !regions) {
        keys.put(
            "simulation.nodes",
            list(
                random.nextInt(3),
                () -> "{at=" + random.nextDouble(30) + ", latency=" + random.nextDouble(2) + "}"));
      }
      if (disturbed && kills) {
        keys.put(
            "simulation.deaths",
            list(
                random.nextInt(4),
                () ->
                    "{at="
                        + 5 * random.nextInt(1, 6)
                        + ", slot="
                        + random.nextInt(workers)
                        + ", downtime="
                        + random.nextDouble(10)
                        + "}"));
      }
      return ConfigReader.read(null, keys);
    }

    private static void set(Map<String, String> keys, String settings) {
      for (String setting : settings.split(" ", -1)) {
        keys.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
      }
    }

    private static String list(int size, Supplier<String> items) {
      return Stream.generate(items).limit(size).toList().toString();
    }

    private String records(String name, int from, int to) throws IOException {
      String record =
          switch (objective) {
            case CROSS_ENTROPY, REWARDS, OTHER ->
                "{\"prompt\": \"Tom has %d.\", \"completion\": \" %d\"}\n";
            case PREFERENCES ->
                "{\"prompt\": \"Tom has %d.\", \"chosen\": \" %d\", \"rejected\": \" No\"}\n";
          };
      String all =
          IntStream.range(from, to)
              .mapToObj(i -> String.format(Locale.ROOT, record, i, i % 2))
              .collect(Collectors.joining());
      return Files.writeString(dir.resolve(name + ".jsonl"), all).toString();
    }

    private void runPart(RunParts parts, boolean disturbed) {
      RunMonitor monitor = new RunMonitor(parts.config().tokens(), _ -> {});
      monitor.follow(metric -> {
        if (!regions
            && metric instanceof Metric.PushRecord push
            && push.outcome() != Metric.PushStatus.REFUSED) {
          forgetAllBut(monitor.now().localSteps());
          counted.add(trained.get(MarkingTrainer.numberOf(push.loss())));
        }
      });
      if (counters != null) {
        monitor.restoreCounters(counters);
      }
      List<PeerEvent> events = new ArrayList<>();
      boolean peers = parts.config().withoutServer();
      if (peers) {
        history.add(new PeerHistoryChecker.Part(history.size(), events, true, true));
      }
      ServerState start = saved == null ? MarkingTrainer.zeros(parts) : saved;
      try (SimulatedRun run =
          new SimulatedRun(
              parts,
              monitor,
              null,
              peers ? new PeerRecorder(events::add) : HistoryListener.NONE,
              start,
              () -> new MarkingTrainer(parts, trained),
              false)) {
        run.start();
        for (int leaves = disturbed && !regions ? random.nextInt(3) : 0; leaves > 0; leaves--) {
          runFor(run, random.nextDouble(15));
          // Half of the time all go at once, as when a scheduler ends a job.
          boolean all = random.nextBoolean();
          IntStream.range(0, parts.config().workers().count())
              .filter(_ -> all || random.nextBoolean())
              .forEach(run::leave);
        }
        runFor(run, disturbed && random.nextBoolean() ? random.nextDouble(20) : 5000);
        assertThat(run.now()).as("seconds; the run is stuck").isLessThan(5000);
        run.end();
        saved = run.model();
        counters = monitor.counters();
        forgetAllBut(monitor.now().localSteps());
        check(
            parts,
            monitor,
            saved,
            RunJudge.judge(parts, monitor, run.finished() ? "" : "no events are left", true));
      }
    }

    private static void runFor(SimulatedRun run, double seconds) {
      double until = run.now() + seconds;
      run.run(() -> run.now() >= until, _ -> {});
    }

    /** A run that goes back no longer counts its latest rounds. */
    private void forgetAllBut(long steps) {
      while (steps(counted.stream()) > steps) {
        counted.removeLast();
      }
    }

    private static long steps(Stream<MarkingTrainer.Round> rounds) {
      return rounds.mapToLong(MarkingTrainer.Round::steps).sum();
    }

    private void check(RunParts parts, RunMonitor monitor, ServerState state, Verdict verdict) {
      FlatVector model = state.vectors().get(ServerState.PARAMETERS);
      List<String> kinds = verdict.findings().stream().map(Verdict.Finding::kind).toList();
      assertThat(state.localSteps()).as("saved steps").isEqualTo(monitor.now().localSteps());
      boolean peers = parts.config().withoutServer();
      boolean fragile =
          peers && ConfiguredPeers.handOver(parts.config()) == PeerLedger.HandOver.THROUGH_MEAN;
      if (!regions && !fragile) {
        assertThat(kinds).doesNotContain("steps-missing");
      }
      if (!kills && peers) {
        assertThat(monitor.now().updates().wasted()).as("work that was not handed in").isNull();
      }
      if (kills && peers) {
        // The rounds that are withdrawn at a death need not be the run's latest ones.
        checkModel(model, state, kinds);
        return;
      }
      if (!kinds.contains("steps-missing")) {
        assertThat(counted.stream().filter(r -> !r.isIn(model)).map(MarkingTrainer.Round::number))
            .as("counted rounds that the model lacks")
            .isEmpty();
        assertThat(steps(trained.stream().filter(r -> r.isIn(model))))
            .as("steps in the model")
            .isGreaterThanOrEqualTo(state.localSteps());
      }
      if (byEpochs && state.finished()) {
        assertThat(uses(counted)).as("uses of each example").containsOnly((long) EPOCHS);
        assertThat(kinds).doesNotContain("data-left-out", "other-length");
      }
    }

    private void checkModel(FlatVector model, ServerState state, List<String> kinds) {
      if (kinds.contains("steps-missing")) {
        return;
      }
      List<MarkingTrainer.Round> inModel = trained.stream().filter(r -> r.isIn(model)).toList();
      assertThat(steps(inModel.stream()))
          .as("steps in the model")
          .isGreaterThanOrEqualTo(state.localSteps());
      if (byEpochs && state.finished()) {
        assertThat(uses(inModel))
            .allMatch(uses -> uses >= EPOCHS, "is in the model once for each epoch");
        assertThat(kinds).doesNotContain("data-left-out", "other-length");
      }
    }

    /** How often each example is among these rounds, which must have all. */
    private Collection<Long> uses(List<MarkingTrainer.Round> rounds) {
      Map<String, Long> uses =
          rounds.stream()
              .flatMap(r -> r.examples().stream())
              .collect(Collectors.groupingBy(example -> example, Collectors.counting()));
      assertThat(uses).hasSize(objective == Objective.PREFERENCES ? 2 * RECORDS : RECORDS);
      return uses.values();
    }
  }
}
