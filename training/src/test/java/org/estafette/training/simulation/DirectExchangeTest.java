package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.mailbox.Admission;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.history.HistoryListener;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Members on lines of 100 Mbit/s exchange a miniature of 150 million parameters. Every step moves
 * every parameter by the same distance, so the final model shows whether a push was lost or counted
 * twice.
 */
final class DirectExchangeTest {

  private static final String COMMON =
      "tuning=on model.gpt.width=32 model.batch=1 tokens=48000 workers.count=6"
          + " workers.step-seconds=0.4 evaluation.sample=0 evaluation.every=1 checkpoint.every=1h"
          + " simulation.jitter=0.1 simulation.parameters=150000000 simulation.latency=20ms"
          + " @first-beside=true @upload=12.5e6 @download=12.5e6 @coordinator-upload=12.5e6"
          + " @coordinator-download=12.5e6 ";

  private static final String SHORT = "tokens=16000 ";

  /** A run whose rate is scaled is a fine-tune, and so keeps short rounds without momentum. */
  private static final String SHORT_ROUNDS = "schedule.scaling=1.01 ";

  /** Four machines take 500 long steps each. */
  private static final String LONG_ROUNDS =
      "schedule.scaling=1 workers.count=4 tokens=32000 workers.step-seconds=3.2 ";

  private static final String DIRECTLY = "exchange their updates directly";
  private static final double STEP = 1e-4;

  @TempDir Path dir;

  /** Takes the same step whatever it is given, and remembers the model that it was given last. */
  private static final class Drifting implements LocalTrainer {
    private final long length;
    private final Float32Vector given;
    private int steps;

    Drifting(long length) {
      this.length = length;
      this.given = Float32Vector.allocate(length);
    }

    @Override
    public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
      steps = 0;
      while (steps < order.steps() && !interrupted.getAsBoolean()) {
        steps++;
      }
      return new TrainedRound(steps, 16L * steps, 1, 1, 0.01 * steps);
    }

    @Override
    public void pseudoGradient(FlatVector into) {
      into.fill(-STEP * steps);
    }

    @Override
    public long dimension() {
      return length;
    }

    @Override
    public Precision precision() {
      return Precision.FLOAT32;
    }

    @Override
    public void load(FlatVector parameters) {
      given.copyFrom(parameters);
    }

    @Override
    public void startOverlap() {}

    @Override
    public PendingCopy startBaseUpload(FlatVector x) {
      load(x);
      return PendingCopy.DONE;
    }

    @Override
    public void endOverlap() {}

    @Override
    public TrainerState state() {
      return new TrainerState(0, List.of());
    }

    @Override
    public void restore(TrainerState state) {}

    @Override
    public void close() {}
  }

  /**
   * @param moved how far the ends of each tensor have moved, as a share of what the accepted pushes
   *     add up to
   * @param seen the same for the models that the workers were given last
   */
  private record Outcome(
      double seconds, List<Double> moved, List<Double> seen, List<Metric> metrics) {

    List<Metric.PushRecord> pushes(String worker) {
      return metrics.stream()
          .flatMap(m ->
              m instanceof Metric.PushRecord p && p.worker().equals(worker)
                  ? Stream.of(p)
                  : Stream.empty())
          .toList();
    }

    int steps(String worker) {
      return pushes(worker).stream().mapToInt(Metric.PushRecord::steps).sum();
    }

    /** The longest time between two pushes of a worker within that span. */
    double longestRound(String worker, double from, double to) {
      double[] times =
          pushes(worker).stream()
              .mapToDouble(Metric.PushRecord::seconds)
              .filter(at -> at > from && at < to)
              .toArray();
      return IntStream.range(1, times.length)
          .mapToDouble(i -> times[i] - times[i - 1])
          .max()
          .orElseThrow();
    }

    double meanSeen() {
      return seen.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
    }

    String notes() {
      return metrics.stream()
          .flatMap(m -> m instanceof Metric.RunEvent e ? Stream.of(e.text()) : Stream.empty())
          .collect(Collectors.joining("\n"));
    }

    /** The codecs hold back the last few of about a hundred rounds. */
    void assertHasEveryPushOnce() {
      assertThat(Collections.min(moved)).isGreaterThan(0.94);
      assertThat(Collections.max(moved)).isLessThan(1.035);
    }
  }

  /** The settings are parted by spaces, and @ stands for the section of the lines. */
  private Outcome run(String settings, String... faults) throws Exception {
    Map<String, String> keys = new LinkedHashMap<>();
    for (String setting :
        (COMMON + SHORT_ROUNDS + settings).replace("@", "simulation.lines.").split(" +", 0)) {
      String[] pair = setting.split("=", 2);
      keys.put(pair[0], pair[1]);
    }
    if (faults.length > 0) {
      Path plan = Files.writeString(dir.resolve("faults.conf"), "faults.list = " + List.of(faults));
      keys.putAll(
          Map.of("faults.enabled", "true", "faults.plan", ConfigUtil.quoteString(plan.toString())));
    }
    Map<String, String> all = TinyRuns.settings(TinyRuns.text(dir));
    all.remove("local-steps.count");
    all.remove("inner.rate");
    all.putAll(keys);
    List<Metric> metrics = new ArrayList<>();
    List<Drifting> trainers = new ArrayList<>();
    try (RunParts parts =
        RunBuilder.open(ConfigReader.read(null, all), ReadProgress.NONE, _ -> {})) {
      Layout layout = parts.model().layout();
      Supplier<LocalTrainer> drifting =
          () -> {
            trainers.add(new Drifting(layout.length()));
            return trainers.getLast();
          };
      SimulatedHistory history =
          parts.config().output().history().record() ? new SimulatedHistory(parts, dir) : null;
      SimulatedRun run =
          new SimulatedRun(
              parts,
              new RunMonitor(parts.config().tokens(), metrics::add),
              null,
              history == null ? HistoryListener.NONE : history,
              null,
              drifting,
              false);
      Outcome outcome;
      try (history;
          run) {
        run.start();
        run.run(() -> false, _ -> {});
        assertThat(run.finished()).isTrue();
        double pushed =
            metrics.stream()
                .mapToDouble(m ->
                    m instanceof Metric.PushRecord p && p.weight() > 0
                        ? STEP * p.steps() * p.weight()
                        : 0)
                .sum();
        Float32Vector initial = parts.model().initialParameters();
        Function<FlatVector, Stream<Double>> shares =
            x ->
                layout.tensors().stream()
                    .flatMap(
                        tensor -> Stream.of(tensor.offset(), tensor.offset() + tensor.size() - 1))
                    .map(i -> (x.get(i) - initial.get(i)) / pushed);
        outcome =
            new Outcome(
                run.now(),
                shares.apply(run.server().parameters()).toList(),
                trainers.stream().flatMap(t -> shares.apply(t.given)).toList(),
                metrics);
      }
      assertThat(run.leaks()).isNull();
      return outcome;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"12.5e6", "5e7", "2.5e8"})
  void membersShouldShareOneModelThatHasEveryPushOnce(String line) throws Exception {
    Outcome direct =
        run(
            "@upload=# @download=# @coordinator-upload=# @coordinator-download=#"
                .replace("#", line));

    assertThat(direct.notes())
        .contains("exchange their updates directly")
        .doesNotContain("through the coordinator");
    direct.assertHasEveryPushOnce();
    assertThat(direct.seen()).allSatisfy(share -> assertThat(share).isBetween(0.9, 1.05));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "@guests=true",
        "strategy=sync",
        "simulation.nodes=[{at:300,latency:0.02}]",
        "simulation.deaths=[{at:300,slot:2,downtime:200}]",
        "history.record=true"
      })
  void longRoundsShouldMoveEveryFragmentAlikeAndKeepAllMachinesBusy(String more) throws Exception {
    Outcome run = run(LONG_ROUNDS + more);

    // The momentum carries each push on, by 1/(1 − β²) with β from 0.4 to 0.7.
    double usual = run.moved().getFirst();
    assertThat(usual).isBetween(1.19, 1.96);
    assertThat(run.moved()).allSatisfy(share -> assertThat(share / usual).isBetween(0.97, 1.03));
    // The trainer of a worker that has died keeps the model that it had then.
    assertThat(run.meanSeen() / usual).isBetween(more.contains("deaths") ? 0.75 : 0.9, 1.03);
    assertThat(run.seconds()).isLessThan(1.25 * 3.2 * 500);
    assertThat(run.notes().contains(DIRECTLY))
        .isEqualTo(!more.contains("guests") && !more.contains("sync"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kind = lose, probability = 0.03",
        "kind = duplicate, probability = 0.3",
        "kind = delay, most = 4",
        "kind = freeze, who = worker-0"
      })
  void longRoundsShouldGetOverAFault(String fault) throws Exception {
    Outcome run =
        run(
            LONG_ROUNDS + "history.record=true workers.timeout=20s",
            "{ " + fault + ", at = 200, seconds = 200 }");

    assertThat(run.moved())
        .allSatisfy(share -> assertThat(share / run.moved().getFirst()).isBetween(0.95, 1.05));
    assertThat(run.longestRound("worker-1", 900, 1400)).isLessThan(3 * 3.2);
    assertThat(CombinedHistory.read(List.of(dir)).check().violations()).isEmpty();
  }

  @Test
  void aShortRunShouldLeaveAHomesLineAloneAndLoseLittleByIt() throws Exception {
    Outcome run = run(LONG_ROUNDS + "tokens=3840 @upload=2.5e6 @coordinator-upload=2.5e6");

    assertThat(run.steps("worker-0")).isGreaterThan(220);
    assertThat(run.seconds()).isLessThan(1.05 * 3.2 * 240);
  }

  @Test
  void aCrowdShouldNotBeHeldBackByTheCoordinatorsLine() throws Exception {
    String crowd = "workers.count=16 tokens=96000 ";
    Outcome members = run(crowd);
    Outcome guests = run(crowd + "@guests=true");

    assertThat(members.steps("worker-15")).isGreaterThan(6000 / 16 * 3 / 4);
    assertThat(members.seconds()).isLessThan(guests.seconds() / 2);
    assertThat(guests.notes()).doesNotContain("exchange their updates directly");
  }

  @Test
  void theStragglersOfALargeCrowdShouldNotDriveTheOthersOut() throws Exception {
    List<Double> speeds = IntStream.range(0, 64).mapToObj(i -> Math.pow(8, -i / 63.0)).toList();
    Outcome run =
        run(
            LONG_ROUNDS
                + "workers.count=64 model.batch=16 tokens=120000 @upload=125e6 @download=125e6"
                + " @coordinator-upload=125e6 @coordinator-download=125e6 workers.speeds="
                + speeds.toString().replace(" ", ""));

    assertThat(run.notes()).contains(DIRECTLY).doesNotContain("cannot keep up");
  }

  @Test
  void aCoordinatorWithAWideLineShouldCarryEverything() throws Exception {
    Outcome rented = run("@upload=5e6 @coordinator-upload=1e9 @coordinator-download=1e9");

    assertThat(rented.notes())
        .containsOnlyOnce("all updates go through the coordinator")
        .containsOnlyOnce("directly");
    rented.assertHasEveryPushOnce();
  }

  @Test
  void aRouteThatIsNamedShouldBeTakenEvenIfItIsSlower() throws Exception {
    assertThat(
            run(SHORT
                    + "@upload=5e6 @coordinator-upload=1e9 @coordinator-download=1e9"
                    + " exchange.route=direct")
                .notes())
        .contains(DIRECTLY)
        .doesNotContain("all updates go through the coordinator");
    assertThat(run(SHORT + "exchange.route=coordinator").notes()).doesNotContain(DIRECTLY);
  }

  @Test
  void aHistoryShouldPassItsCheckAndChangeNothing() throws Exception {
    String[] faults = {
      "{ kind = kill, who = worker-2, at = 30, downtime = 10 }",
      "{ kind = duplicate, probability = 0.1, at = 10, seconds = 40 }"
    };
    Outcome recorded = run(SHORT + "history.record=true", faults);
    Outcome plain = run(SHORT, faults);
    assertThat(recorded.notes()).contains(DIRECTLY);
    assertThat(recorded.seconds()).isEqualTo(plain.seconds());
    assertThat(recorded.moved()).isEqualTo(plain.moved());

    CombinedHistory.Verdict verdict = CombinedHistory.read(List.of(dir)).check();
    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.applied()).isGreaterThan(recorded.pushes("worker-1").size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mailboxes.own.policy=org.estafette.training.simulation.GatheringMailbox mailbox=own",
        "mailboxes.own.policy=org.estafette.training.simulation.NewestFirstQueue mailbox=own"
            + " simulation.server-seconds=0.1",
        "outer.average=0.9"
      })
  void aMethodThatNeedsNoSingleUpdateShouldKeepTheRoute(String method) throws Exception {
    Outcome direct = run(method);
    assertThat(direct.notes()).contains(DIRECTLY).doesNotContain("all updates go through");
    direct.assertHasEveryPushOnce();
    assertThat(direct.seen()).allSatisfy(share -> assertThat(share).isBetween(0.9, 1.05));
  }

  /** A user's queue that looks at the values of each push. */
  public static final class ReadingQueue implements UpdateQueue {
    private final UpdateQueue queue;

    public ReadingQueue(QueueOptions options) {
      queue = new NewestFirstQueue(options);
    }

    @Override
    public Admission offer(Update update) {
      if (update instanceof PseudoGradient push) {
        assertThat(push.delta().values().length()).isGreaterThan(1);
      }
      return queue.offer(update);
    }

    @Override
    public @Nullable Update poll() {
      return queue.poll();
    }

    @Override
    public boolean ready() {
      return queue.ready();
    }

    @Override
    public int size() {
      return queue.size();
    }
  }

  @Test
  void aQueueThatReadsValuesShouldBeToldWhichRouteHasThem() {
    assertThatThrownBy(() -> run("mailbox=" + ConfigUtil.quoteString(ReadingQueue.class.getName())))
        .hasStackTraceContaining("expected exchange.route = coordinator");
  }

  @ParameterizedTest
  @ValueSource(strings = {"delayed-nesterov", "nesterov", "fedbuff"})
  void anOuterRuleShouldMoveTheModelAsFarAsThroughTheCoordinator(String rule) throws Exception {
    String method = "tokens=24000 outer.weight=by-agreement outer.rule=" + rule;
    Outcome direct = run(method + " exchange.route=direct");
    Outcome central =
        run(
            method
                + " exchange.route=coordinator @coordinator-upload=1e9 @coordinator-download=1e9");
    double expected = central.moved().getFirst();

    assertThat(direct.notes()).contains(DIRECTLY);
    assertThat(direct.moved())
        .allSatisfy(share -> assertThat(share / expected).isBetween(0.94, 1.06));
    assertThat(direct.meanSeen() / central.meanSeen()).isBetween(0.93, 1.07);
  }

  @Test
  void aMailboxThatReadsWhatItSaysItDoesNotShouldFailOnAnyRoute() {
    assertThatThrownBy(() ->
            run(GatheringMailbox.SETTINGS + " mailboxes.own.peeks=yes exchange.route=coordinator"))
        .hasMessageContaining("its readsValues() returns false");
  }

  @Test
  void anOwnerThatHangsShouldCostTheOthersLessThanARound() throws Exception {
    double usual = run("").longestRound("worker-1", 50, 120);
    Outcome hung = run("", "{ kind = freeze, who = worker-3, at = 70, seconds = 40 }");

    assertThat(hung.longestRound("worker-1", 50, 120)).isLessThan(2 * usual);
    assertThat(hung.pushes("worker-3").getLast().seconds()).as("its return").isGreaterThan(150);
    hung.assertHasEveryPushOnce();
  }

  @Test
  void aNewcomerShouldNotStallTheOthers() throws Exception {
    double usual = run("").longestRound("worker-1", 50, 150);
    Outcome joined = run("simulation.nodes=[{at:70,latency:0.02}]");

    assertThat(joined.longestRound("worker-1", 50, 150)).isLessThan(2 * usual);
    assertThat(joined.steps("worker-6")).isGreaterThan(joined.steps("worker-1") / 4);
    joined.assertHasEveryPushOnce();
    assertThat(joined.seen()).allSatisfy(share -> assertThat(share).isBetween(0.9, 1.05));
  }

  @Test
  void theSpeedThatIsNamedShouldNotExceedThatOfTheLine() throws Exception {
    Matcher speed = Pattern.compile("only (\\d+) Mbit/s").matcher(run("workers.count=3").notes());

    assertThat(speed.find()).isTrue();
    assertThat(Integer.parseInt(speed.group(1))).isBetween(60, 100);
  }

  @Test
  void theStepsOfAPushThatDiesWithItsWorkerShouldBeAssignedAgain() throws Exception {
    double arrived = run("").pushes("worker-2").get(20).seconds();
    Outcome died = run("simulation.deaths=[{at:" + (arrived + 0.01) + ",slot:2,downtime:1e6}]");

    assertThat(died.metrics())
        .anyMatch(m ->
            m instanceof Metric.WorkerEvent e
                && e.worker().equals("worker-2")
                && e.reason().contains("are assigned again"));
  }

  @Test
  void membersThatCannotReachEachOtherShouldLoseNothing() throws Exception {
    Outcome apart =
        run(
            "",
            "{ kind = cut, from = worker-1, to = worker-2, both = true, at = 0, seconds = 1e6 }");

    apart.assertHasEveryPushOnce();
    assertThat(apart.steps("worker-2")).isGreaterThan(apart.steps("worker-0") / 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 11, 20})
  void noMemberShouldWaitForItsTimeoutWhenAllPathsBreakAtOnce(int at) throws Exception {
    String cut =
        "{ kind = cut, from = worker-%d, to = worker-%d, both = true, at = %d, seconds = 1e6 }";
    Outcome apart =
        run(
            "workers.count=3 @first-beside=false tokens=24000 workers.timeout=100s"
                + " workers.step-seconds=0.7 @upload=50e6 @download=50e6 @coordinator-upload=50e6"
                + " @coordinator-download=50e6",
            cut.formatted(0, 1, at),
            cut.formatted(0, 2, at),
            cut.formatted(1, 2, at));

    for (String worker : List.of("worker-0", "worker-1", "worker-2")) {
      assertThat(apart.longestRound(worker, 0, apart.seconds())).as(worker).isLessThan(60);
    }
  }

  @Test
  void aSlowLineShouldLeaveTheGroupInsteadOfSettingItsPace() throws Exception {
    Outcome fast = run("");
    Outcome mixed = run("simulation.nodes=[{at:0,latency:0.02,upload:2e6,download:2e6}]");

    assertThat(mixed.seconds()).isLessThan(1.15 * fast.seconds());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kind = lose, probability = 0.03",
        "kind = duplicate, probability = 0.3",
        "kind = delay, most = 1"
      })
  void aPoorNetworkShouldNeitherLoseAPushNorRepeatIt(String fault) throws Exception {
    run("workers.timeout=5s", "{ " + fault + ", at = 20, seconds = 100 }").assertHasEveryPushOnce();
  }

  @Test
  void aPoisonedPushShouldStillBeRefused() throws Exception {
    Outcome poisoned =
        run("", "{ kind = poison, who = worker-2, venom = nan, at = 50, seconds = 20 }");

    assertThat(poisoned.pushes("worker-2"))
        .anyMatch(push -> push.outcome() == Metric.PushStatus.REFUSED);
    poisoned.assertHasEveryPushOnce();
  }

  @Test
  void membersWhoseStepsOutlastTheFastestShouldStillMeetInRounds() throws Exception {
    Outcome unequal =
        run(
            "workers.count=4 workers.speeds=[1,0.77,0.38,0.17] simulation.jitter=0"
                + " simulation.parameters=30000000 simulation.latency=0ms tokens=24000");

    unequal.assertHasEveryPushOnce();
    assertThat(unequal.seen()).allSatisfy(share -> assertThat(share).isBetween(0.9, 1.05));
    assertThat(unequal.steps("worker-1")).isGreaterThan(unequal.pushes("worker-1").size() * 3 / 2);
  }

  @Test
  void aLongRoundShouldNotLeaveRoomForWorkersWhoOnlyTryAStep() throws Exception {
    Outcome far = run("workers.count=16 tokens=96000 @upload=1e6 @coordinator-upload=1e6");

    assertThat(far.pushes("worker-0"))
        .filteredOn(push -> push.steps() > 100)
        .first()
        .satisfies(push -> assertThat(push.weight()).isGreaterThan(0.8));
  }
}
