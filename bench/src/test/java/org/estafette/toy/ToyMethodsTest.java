package org.estafette.toy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.graph.GraphProvider;
import org.estafette.topology.Edge;
import org.estafette.topology.Graph;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.simulation.SimulatedRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each toy is chosen by its name alone, and trains. {@link SignCodecTest} covers the codec. */
final class ToyMethodsTest {
  private static final String TASK =
      "data.kind=blobs model.kind=linear workers.count=4 local-steps.count=4 tokens=10000"
          + " inner.rate=0.02 evaluation.every=1 tuning=off";

  /** Opens a run with settings of the form "key=value key=value". */
  private static RunParts open(String settings) throws Exception {
    Map<String, String> values = new LinkedHashMap<>();
    for (String setting : (TASK + " " + settings).strip().split(" ")) {
      String[] pair = setting.split("=", 2);
      values.put(pair[0], pair[1]);
    }
    return RunBuilder.open(ConfigReader.read(null, values), ReadProgress.NONE, notice -> {});
  }

  private static double finalLoss(String settings) throws Exception {
    try (RunParts parts = open(settings)) {
      ConfiguredMailbox.check(parts.config());
      RunMonitor monitor = new RunMonitor(parts.config().tokens(), metric -> {});
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.run(() -> false, at -> {});
      }
      return monitor.now().trainLoss();
    }
  }

  /** It would have nothing to reorder, and one that waits for a second push would wait for ever. */
  @ParameterizedTest
  @CsvSource({"lifo, false", "fifo, true"})
  void pushesOfALargeModelShouldNotTakeTurnsBeforeAUsersMailbox(
      String mailbox, boolean takeTurns, @TempDir Path dir) throws Exception {
    Path text = Files.writeString(dir.resolve("text.txt"), "the quick brown fox\n".repeat(500));
    String large = "data.kind=text model.kind=gpt model.context=16 model.gpt.width=432";
    try (RunParts parts = open(large + " mailbox=" + mailbox + " data.path=" + text)) {
      assertThat(parts.exchange().port(0, 4).takesTurns()).isEqualTo(takeTurns);
    }
  }

  /** It may keep a view of the parameters, so they have to stay in one vector. */
  @ParameterizedTest
  @CsvSource({"damped, false", "sgd, true", "fedadam, true"})
  void parametersShouldNotMoveUnderAUsersOuterRule(String rule, boolean mayMove) throws Exception {
    try (RunParts parts = open("outer.rule=" + rule)) {
      assertThat(PortPlan.builtIn(parts.config())).isEqualTo(mayMove);
    }
  }

  /** Simulations repeat bit for bit, so a different loss shows that the toy was used. */
  @ParameterizedTest
  @CsvSource({
    "outer.rule=damped, outer.rule=sgd",
    "outer.share=0.25, outer.rule=damped",
    "outer.aggregation.rule=first, strategy=sync",
    "inner.optimizer=sign, strategy=async",
    "loss.kind=squared-weights, strategy=async",
    "loss.penalty=0.01, loss.kind=squared-weights",
    "schedule.kind=step, strategy=async",
    "local-steps.schedule=growing, strategy=async",
    "gossip.method=toy, strategy=gossip",
    "relay.form=toy, strategy=relay",
    "mailbox=lifo, mailbox=fifo simulation.server-seconds=0.5s",
    "mailboxes.lifo.oldest-first=true, mailbox=lifo simulation.server-seconds=0.5s",
    "data.blobs.radius=5, data.kind=blobs",
    "model.kind=linear, model.kind=mlp",
    "staleness.policy=half-life, strategy=async",
    "staleness.versions=2, staleness.policy=half-life",
    "topology.kind=wide-chain, strategy=gossip",
    "topology.kind=wide-chain, strategy=relay topology.kind=star",
    "topology.reach=1, strategy=gossip topology.kind=wide-chain",
    "data.partition=stripes, strategy=async",
    "data.stripe=7, data.partition=stripes",
    "data.order=backwards, strategy=async",
    "data.transform=harder-noise, strategy=async",
    "data.transform=harder-noise, strategy=gossip",
    "shards.choice=any, strategy=async"
  })
  void shouldLearnAndChangeTheResult(String toy, String baseline) throws Exception {
    double without = finalLoss(baseline);
    assertThat(finalLoss(baseline)).isEqualTo(without);
    assertThat(finalLoss(baseline + " " + toy)).isNotEqualTo(without).isLessThan(Math.log(2) / 2);
  }

  @ParameterizedTest
  @CsvSource({
    "staleness.policy=org.estafette.toy.HalfLife staleness.options.versions=2,"
        + " staleness.policy=half-life staleness.versions=2",
    "strategy=gossip topology.kind=org.estafette.toy.WideChain topology.options.reach=1,"
        + " strategy=gossip topology.kind=chain",
    "data.partition=org.estafette.toy.Stripes data.partition-options.stripe=7,"
        + " data.partition=stripes data.stripe=7",
    "loss.kind=org.estafette.toy.SquaredWeights loss.options.penalty=0.01,"
        + " loss.kind=squared-weights loss.penalty=0.01",
    "loss.kind=cross-entropy, loss.kind=auto",
    "shards.choice=org.estafette.toy.AnyShard, shards.choice=any",
    "data.transform=org.estafette.toy.HarderNoise data.transform-options.noise-scale=0.3,"
        + " data.transform=harder-noise data.noise-scale=0.3",
    // Classes without a provider.
    "data.order=org.estafette.algorithm.data.StoredOrder, data.order=stored",
    "data.partition=org.estafette.algorithm.data.Partition$BySource, data.partition=by-source",
    "shards.choice=org.estafette.algorithm.pace.ShardChoice$LeastVisited,"
        + " shards.choice=least-visited",
    "staleness.policy=org.estafette.algorithm.outer.StalenessPolicy$Constant,"
        + " staleness.policy=constant",
    // Other spellings.
    "staleness.policy=Polynomial data.partition=By-Source shards.choice=OWN,"
        + " staleness.policy=polynomial data.partition=by-source",
    "strategy=gossip topology.kind=Fully_Connected, strategy=gossip topology.kind=complete",
    // The options of a dataset do not reach the partition.
    "data.partition=dirichlet data.options.alpha=100, data.partition=dirichlet"
  })
  void otherWaysToNameAMethodShouldGiveTheSameResult(String other, String plain) throws Exception {
    assertThat(finalLoss(other)).isEqualTo(finalLoss(plain));
  }

  /** Both orders add the same gradients in the same order, which one without a flush does not. */
  @Test
  void aUsersScheduleOfStagesShouldTrainLikeAFlush(@TempDir Path dir) throws Exception {
    Path text = Files.writeString(dir.resolve("text.txt"), "the quick brown fox\n".repeat(500));
    String chain =
        "data.kind=text model.kind=gpt model.context=16 model.batch=4 model.gpt.width=16"
            + " model.gpt.layers=2 workers.count=1 tokens=1000 stages.count=2 stages.micro-batch=1"
            + (" data.path=" + text + " stages.schedule=");

    assertThat(finalLoss(chain + "gpipe"))
        .isEqualTo(finalLoss(chain + GPipe.class.getName()))
        .isEqualTo(finalLoss(chain + "flush"))
        .isNotEqualTo(finalLoss(chain + "dsp"));
  }

  /** A graph that ignores the number of workers. */
  public static final class Pair implements GraphProvider {
    @Override
    public Graph create(Request request) {
      return Graph.of(2, List.of(new Edge(0, 1)));
    }
  }

  /** A partition that counts the shards from 1. */
  public static final class Beyond implements Partition {
    @Override
    public int[] assign(Items items, int shards, long seed) {
      return IntStream.range(0, items.count()).map(item -> 1 + item % shards).toArray();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "outer.rule=dampd | did you mean damped?",
        "loss.kind=squared-weight | did you mean squared-weights?",
        "outer.rule=damped outer.share=2 | 0 < share < 1",
        "mailbox=lifo mailboxes.lifo.oldest-first=maybe | expected true or false",
        "strategy=gossip mailbox=lifo | one that works with strategy = gossip: fifo, gossip, relay",
        "strategy=gossip exchange.codec=sign | one that works with strategy = gossip: auto, none",
        "staleness.policy=half-live | did you mean half-life?",
        "strategy=gossip topology.kind=wide-chian | did you mean wide-chain?",
        "strategy=gossip topology.kind=wide-chain topology.reach=0 | a whole number >= 1",
        "strategy=gossip topology.kind=org.estafette.toy.ToyMethodsTest$Pair | 2 nodes (expected"
            + " 4)",
        "data.partition=org.estafette.toy.ToyMethodsTest$Beyond | chose shard 4 (expected 0 … 3)"
      })
  void errorsShouldFollowFromTheDeclarations(String settings, String message) {
    assertThatThrownBy(() -> finalLoss(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void referenceShouldDescribeEveryOption() {
    assertThat(ConfigReader.reference().root().render())
        .contains(
            "\"damped\": SGD with shorter steps.",
            "Share of each step that is taken. [0 < share < 1]",
            "lifo.oldest-first = false: Delivers the oldest update first.");
  }
}
