package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage.Evaluated;
import org.estafette.actor.protocol.ServerMessage.Scored;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.protocol.WorkerMessage.ForScorer;
import org.estafette.actor.worker.DirectScorer;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.train.Scorer;
import org.estafette.format.model.TinyFolders;
import org.estafette.memory.Float32Vector;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.RunData;
import org.estafette.training.monitor.Validation;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StagedRuns;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.validation.ModelAt;
import org.estafette.training.validation.Validator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both ends of a validation on a node, against the same validation on the coordinator. */
@Timeout(60)
final class NodeScorerTest {
  @TempDir Path dir;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<Node> nodes = new ArrayList<>();

  private final class Node {
    final RegisteredWorker worker =
        new RegisteredWorker(PeerId.worker(nodes.size()), "node", 1, null, null);
    final DirectScorer scorer;
    final List<ForScorer> requests = new ArrayList<>();
    UnaryOperator<Evaluated> answers = UnaryOperator.identity();
    int models;

    /** Its worker's copy of the model, if its line is slow. */
    @Nullable Float32Vector copy;

    Node(RunParts parts) {
      scorer = keep(new DirectScorer(parts));
      nodes.add(this);
    }
  }

  private final class InOrder implements NodeScorer.Nodes {
    @Override
    public RegisteredWorker choose(Set<RegisteredWorker> failed) {
      return nodes.stream()
          .map(node -> node.worker)
          .filter(worker -> !failed.contains(worker))
          .findFirst()
          .orElseThrow(CancellationException::new);
    }

    @Override
    public Evaluated ask(RegisteredWorker worker, LongFunction<ForScorer> request) {
      Node node = nodes.get(worker.id().slot());
      node.requests.add(request.apply(0));
      if (node.requests.getLast() instanceof WorkerMessage.PrepareScorer m && m.ownCopy()) {
        return node.scorer.ask(m, node.copy);
      }
      return node.answers.apply(node.scorer.ask(node.requests.getLast()));
    }

    @Override
    public Evaluated send(RegisteredWorker worker, Float32Vector parameters) {
      Node node = nodes.get(worker.id().slot());
      node.models++;
      // A late frame of an earlier validation must not be taken for the model.
      node.scorer.deliver(Float32Vector.allocate(parameters.length()));
      node.scorer.deliver(parameters);
      return node.scorer.answer();
    }

    @Override
    public boolean copyWillDo(RegisteredWorker worker, Float32Vector parameters) {
      return nodes.get(worker.id().slot()).copy != null;
    }

    @Override
    public void unload(RegisteredWorker worker) {
      nodes.get(worker.id().slot()).scorer.unload();
    }
  }

  private <T extends AutoCloseable> T keep(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  private RunParts fineTune() throws IOException {
    Path model = TinyFolders.model(dir.resolve("base"), "'max_position_embeddings': 256");
    return keep(StagedRuns.open(dir, model, _ -> {}, "model.batch", "1", "model.context", "64"));
  }

  private RunParts scratch(String... settings) throws IOException {
    return keep(TinyRuns.parts(TinyRuns.text(dir), settings));
  }

  /** A node that reads another text. */
  private RunParts withOwnData(String... settings) throws IOException {
    Path other = Files.writeString(dir.resolve("own.txt"), "Some other words.\n".repeat(9000));
    try (RunParts plain = TinyRuns.parts(other, settings)) {
      DataUse own = new DataUse.Own(1, new RunData(false, 100, false));
      return keep(RunBuilder.open(plain.config(), own, ReadProgress.NONE, _ -> {}));
    }
  }

  private NodeScorer remote(RunParts parts, boolean servesData) {
    NodeScorer scorer = new NodeScorer(new InOrder(), parts, servesData);
    scorer.load(parts.model().initialParameters());
    return scorer;
  }

  private Scorer local(RunParts parts) {
    Scorer scorer = keep(parts.engine().newScorer());
    scorer.load(parts.model().initialParameters());
    return scorer;
  }

  private static int[] sample(Scorer scorer) {
    return scorer
        .generator()
        .generate(new int[] {1, 2}, 5, new Sampling(1, 9, 3), Set.of(), _ -> {});
  }

  /** Of the untrained model and three others. */
  private List<Validation> validations(RunParts parts, Supplier<Scorer> scorers, String folder)
      throws IOException {
    var checkpoints = parts.checkpoints(dir.resolve(folder).resolve("checkpoints"), 1, "tiny");
    checkpoints.claim("test", 1);
    List<Validation> all = new ArrayList<>();
    try (Validator validator = Validator.of(parts, scorers, checkpoints, false, _ -> {})) {
      all.add(validator.validateUntrained(parts.config(), all::add));
      for (int version = 1; version <= 3; version++) {
        Float32Vector model = Float32Vector.allocate(parts.model().layout().length());
        for (long i = 0; i < model.length(); i++) {
          model.set(i, 0.1 * Math.sin(version * i));
        }
        ModelAt at = new ModelAt(model, version, 100 * version);
        all.add(validator.validate(at, parts.config(), true, version == 3));
      }
    }
    return all;
  }

  @Test
  void aFineTuneShouldHaveTheSameScoresSamplesAndBestModel() throws IOException {
    RunParts parts = fineTune();
    Node node = new Node(parts);

    List<Validation> remote =
        validations(parts, () -> new NodeScorer(new InOrder(), parts, false), "remote");

    assertThat(remote).isEqualTo(validations(parts, parts.engine()::newScorer, "local"));
    assertThat(remote.getLast().fineTune().best()).isNotNull();
    assertThat(remote.getLast().sample()).isNotEmpty();
    assertThat(node.models).as("the untrained model is not sent").isEqualTo(3);
    assertThat(node.requests).noneMatch(WorkerMessage.MeasureTokens.class::isInstance);
  }

  @Test
  void aRunWithRewardsShouldHaveTheSameAnswersAndBestModel() throws IOException {

    Path model = TinyFolders.model(dir.resolve("base"), "'max_position_embeddings': 256");
    RunParts parts =
        keep(
            StagedRuns.open(
                dir, model, _ -> {}, "data.problems", "true", "rewards.scores", "[exact]"));
    Node node = new Node(parts);

    List<Validation> remote =
        validations(parts, () -> new NodeScorer(new InOrder(), parts, false), "remote");

    assertThat(remote).isEqualTo(validations(parts, parts.engine()::newScorer, "local"));
    assertThat(remote.getLast().fineTune().best().score()).isNotNull();
    assertThat(remote.getLast().answers()).isNotEmpty();
    assertThat(node.requests).noneMatch(WorkerMessage.MeasureHeldOut.class::isInstance);
  }

  /** The largest batch takes two messages, and the text does not fill it. */
  @ParameterizedTest
  @ValueSource(ints = {2, 1024})
  void aNodeWithItsOwnDataShouldMeasureTheRunsBatches(int rows) throws IOException {
    String[] settings = {"model.batch", "" + rows, "data.validation", longText(rows)};
    RunParts parts = scratch(settings);
    Node node = new Node(withOwnData("model.batch", "" + rows));
    node.answers =
        answer -> {
          assertThat(answer.scored().checksum()).as("a digest of the node's data").isNull();
          return answer;
        };
    NodeScorer remote = remote(parts, true);
    Scorer local = local(parts);

    assertThat(remote.score(3).loss()).isCloseTo(local.score(3).loss(), within(1e-12));
    assertThat(remote.measureBatch(0).terms()).isEqualTo(local.measureBatch(0).terms());
    assertThat(sample(remote)).isEqualTo(sample(local));
    assertThat(node.models).isEqualTo(1);
    assertThat(node.requests.stream().anyMatch(WorkerMessage.MoreTokens.class::isInstance))
        .isEqualTo(rows > 2);
  }

  private String longText(int rows) throws IOException {
    String text = "a held-out line\n".repeat(600) + rows;
    return Files.writeString(dir.resolve("held-out.txt"), text).toString();
  }

  @Test
  void dataThatIsNotServedShouldReachNoNodeWithoutACopy() throws IOException {
    RunParts parts = scratch();
    Node stranger = new Node(withOwnData());

    assertThatThrownBy(() -> sample(remote(parts, false)))
        .isInstanceOf(CancellationException.class);
    new Node(parts);
    assertThat(remote(parts, false).measureBatch(1).score())
        .isEqualTo(local(parts).measureBatch(1).score());

    assertThat(stranger.requests).allMatch(WorkerMessage.PrepareScorer.class::isInstance);
    assertThat(stranger.models).isZero();
  }

  @Test
  void anotherNodeShouldGoOnWhereOneLeavesFailsOrTalksNonsense() throws IOException {
    RunParts parts = scratch();
    List<UnaryOperator<Evaluated>> faults =
        List.of(
            _ -> null,
            _ -> Evaluated.failed(0, 1, 0, "out of memory"),
            _ -> new Evaluated(0, 1, 0, true, 0.1, Double.NaN, null, null),
            a -> new Evaluated(0, 1, 0, false, 0.1, Double.NaN, "", a.scored()),
            a -> new Evaluated(0, 1, 0, true, 0.1, 7, "", a.scored()),
            a -> new Evaluated(0, 1, 0, true, -0.1, Double.NaN, "", a.scored()),
            a -> withTerms(a, 0),
            a -> withTerms(a, Long.MAX_VALUE));
    for (UnaryOperator<Evaluated> fault : faults) {
      Node node = new Node(parts);
      node.answers = answer -> node.requests.size() < 3 ? answer : fault.apply(answer);
    }
    Node last = new Node(parts);

    assertThat(remote(parts, false).score(10).loss())
        .isCloseTo(local(parts).score(10).loss(), within(1e-12));
    assertThat(last.requests).as("one to prepare, and the last two batches").hasSize(3);
  }

  private static Evaluated withTerms(Evaluated answer, long terms) {
    Scored scored = new Scored(true, answer.scored().checksum(), terms, null);
    return new Evaluated(0, 1, 0, true, 0.1, Double.NaN, "", scored);
  }

  @Test
  void aMalformedSampleShouldCostOnlyTheSample() throws IOException {
    RunParts parts = scratch();
    Node node = new Node(parts);
    NodeScorer remote = remote(parts, false);
    remote.measureBatch(0);

    for (List<Integer> text :
        Arrays.asList(null, List.of(-1), Arrays.asList(1, null), Collections.nCopies(6, 1))) {
      node.answers = _ -> new Evaluated(0, 1, 0, false, 0, 0, "", new Scored(true, null, 0, text));
      assertThatThrownBy(() -> sample(remote)).hasMessageContaining("no text of at most 5 tokens");
    }

    node.answers = UnaryOperator.identity();
    assertThat(remote.measureBatch(1).score()).isEqualTo(local(parts).measureBatch(1).score());
  }

  @Test
  void aNodeShouldRefuseWhatIsNoBatchOfTheRun() throws IOException {
    RunParts parts = scratch();
    Node node = new Node(parts);
    remote(parts, true).measureBatch(0);

    assertThat(node.scorer.ask(new WorkerMessage.MeasureTokens(0, List.of(256, 1), 1)).failure())
        .contains("token 256");
    assertThat(node.scorer.ask(new WorkerMessage.MeasureTokens(0, List.of(1, 1, 1), 1)).failure())
        .contains("expected a batch of the run");
    assertThat(
            node.scorer.ask(new WorkerMessage.MoreTokens(0, Collections.nCopies(65, 1))).failure())
        .contains("more tokens than a batch");
  }

  @Test
  void aNodeOnASlowLineShouldMeasureItsOwnCopyAndBeSentNoModel() throws IOException {
    RunParts parts = scratch();
    Node node = new Node(parts);
    node.copy = parts.model().initialParameters();

    assertThat(remote(parts, true).score(2)).isEqualTo(local(parts).score(2));
    assertThat(node.models).isZero();
  }

  /** The copy has the untrained model's loss, and so seems better than any of the run's models. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theBestCheckpointShouldEndWithItsOwnLossAndNotACopys(boolean fineTunes) throws IOException {
    RunParts parts = fineTunes ? fineTune() : scratch();
    Node node = new Node(parts);
    var checkpoints = parts.checkpoints(dir.resolve("checkpoints"), 1, "tiny");
    checkpoints.claim("test", 1);
    List<Trend> trends = new ArrayList<>();
    for (int version = 1; version <= 2; version++) {
      // The second validator is that of a resumed run.
      try (Validator validator =
          Validator.of(
              parts,
              () -> new NodeScorer(new InOrder(), parts, true),
              checkpoints,
              false,
              _ -> {})) {
        node.copy = null;
        if (fineTunes) {
          validator.validateUntrained(parts.config(), _ -> {});
        }
        node.copy = version == 1 ? parts.model().initialParameters() : null;
        Float32Vector model = Float32Vector.allocate(parts.model().layout().length());
        for (long i = 0; i < model.length(); i++) {
          model.set(i, Math.sin(i));
        }
        trends.add(
            validator
                .validate(new ModelAt(model, version, version), parts.config(), false, version == 2)
                .trend());
      }
    }

    assertThat(trends.getFirst().best().estimated()).isTrue();
    Trend last = trends.getLast();
    assertThat(last.best().estimated()).isFalse();
    assertThat(last.best().loss())
        .isEqualTo(last.after())
        .isGreaterThan(trends.getFirst().best().loss());
  }
}
