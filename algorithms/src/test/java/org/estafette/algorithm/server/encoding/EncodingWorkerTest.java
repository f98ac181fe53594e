package org.estafette.algorithm.server.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.View;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.OneBitProvider;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.PushReturn;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.WorkerState;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.testing.LargestElement;
import org.estafette.testing.PooledEffects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncodingWorkerTest {
  private static final int LENGTH = 16;

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, LENGTH);
  private final PooledEffects effects = new PooledEffects(pool);
  private final LargestElement codec = new LargestElement();
  private final PushEncoder encoder = codec.encoder(LENGTH);
  private final EncodingWorker worker =
      new EncodingWorker(
          new LocalSgdWorker(7, 3, 0.5), encoder, 1, null, EncodingWorker.Room.OVERLAP);

  @BeforeEach
  void start() {
    worker.on(new Event.Started(view(1), 0), effects);
    answer(1, new Outcome.Welcome());
  }

  @AfterEach
  void noLeaseShouldBeLeft() {
    worker.close();
    effects.close();
    assertThat(pool.outstanding()).isZero();
  }

  private static View view(long generation) {
    return new View(PeerId.worker(0), 1, generation, new TreeSet<>());
  }

  private void answer(long generation, Outcome outcome) {
    answer(generation, effects.sent.getLast().message().header().sequence(), outcome);
  }

  private void answer(long generation, long question, Outcome outcome) {
    worker.on(received(generation, question, outcome), effects);
  }

  private Event received(long generation, long question, Outcome outcome) {
    return new Event.Received(
        new GlobalModel(
            new Header(7, PeerId.SERVER, 0, 1, generation, 5, 1),
            pool.lease(),
            question,
            outcome,
            new Assignment(1, new TrainOrder(4, 0, 0, 0, 1), "test", null, null)),
        1);
  }

  /** Δ = (first, second, 0, …); what is sent of it. */
  private PseudoGradient trained(double first, double second) {
    worker.on(round(first, second), effects);
    return (PseudoGradient) effects.sent.getLast().message();
  }

  private Event.RoundTrained round(double first, double second) {
    Lease delta = pool.lease();
    delta.vector().fill(0);
    delta.vector().set(0, first);
    delta.vector().set(1, second);
    return new Event.RoundTrained(1, new TrainedRound(4, 9, 1, 1, 0.1), 2, delta, false, 2);
  }

  private static List<Double> firstTwo(FlatVector v) {
    return List.of(v.get(0), v.get(1));
  }

  private List<Double> error() {
    return firstTwo(encoder.memory().firstEntry().getValue());
  }

  private static Outcome refused(Refusal reason) {
    return new Outcome.Refused(reason, "test");
  }

  @Test
  void aPushShouldBeWhatItsReceiverDecodes() {
    PseudoGradient push = trained(3, -5);
    assertThat(firstTwo(push.delta().vector())).containsExactly(0.0, -5.0);
    EncodedVector.Payload payload = EncodedVector.payload(push.delta());
    assertThat(payload).isNotNull();
    assertThat(payload.bytes()).isEqualTo(8);
    assertThat(payload.encoding()).hasToString("largest/1");
    assertThat(firstTwo(encoder.decode(payload))).containsExactly(0.0, -5.0);
    assertThat(error()).containsExactly(3.0, 0.0);
    answer(1, new Outcome.Applied(6, 0, 1));
    assertThat(firstTwo(trained(1, 1).delta().vector())).containsExactly(4.0, 0.0);
    assertThat(codec.outcomes).containsExactly((PushReturn) null);
  }

  @Test
  void aRefusedPushShouldGoBackToTheCodec() {
    trained(3, -5);
    answer(1, refused(Refusal.TOO_STALE));
    assertThat(codec.outcomes).containsExactly(PushReturn.REFUSED);
    assertThat(error()).containsExactly(3.0, -5.0);
    assertThat(firstTwo(trained(0, -1).delta().vector())).containsExactly(0.0, -6.0);
  }

  @Test
  void anExpiredPushShouldNotComeAgain() {
    trained(3, -5);
    answer(1, refused(Refusal.EXPIRED));
    assertThat(firstTwo(trained(0, -1).delta().vector())).containsExactly(0.0, -1.0);
  }

  @Test
  void aDuplicateShouldCountAsAppliedAndOnlyTheFirstAnswerShouldCount() {
    trained(3, -5);
    long question = effects.sent.getLast().message().header().sequence();
    answer(1, question - 1, refused(Refusal.TOO_STALE));
    assertThat(codec.outcomes).as("of an earlier request").isEmpty();
    answer(1, question, refused(Refusal.DUPLICATE));
    answer(1, question, refused(Refusal.TOO_STALE));
    assertThat(codec.outcomes).containsExactly((PushReturn) null);
    assertThat(error()).containsExactly(3.0, 0.0);
  }

  @Test
  void aPushThatIsSentAgainShouldBeTheSame() {
    PseudoGradient push = trained(3, -5);
    worker.on(new Event.TimerFired("answer", 9), effects);
    PseudoGradient again = (PseudoGradient) effects.sent.getLast().message();
    assertThat(again.header()).isEqualTo(push.header());
    assertThat(EncodedVector.payload(again.delta()))
        .isNotNull()
        .isSameAs(EncodedVector.payload(push.delta()));
    assertThat(error()).containsExactly(3.0, 0.0);
  }

  @Test
  void aModifiedPushShouldAlwaysBeSentUnencoded() {
    PseudoGradient push = trained(3, -5);
    push.delta().vector().set(0, 100);
    EncodedVector.changed(push.delta());
    worker.on(new Event.TimerFired("answer", 9), effects);
    PseudoGradient again = (PseudoGradient) effects.sent.getLast().message();
    assertThat(EncodedVector.payload(again.delta())).isNull();
    assertThat(firstTwo(again.delta().vector())).containsExactly(100.0, -5.0);
    answer(1, refused(Refusal.TOO_STALE));
    assertThat(error()).as("what the codec had sent").containsExactly(3.0, -5.0);
  }

  /** The accumulated error may be the cause: it would be refused again and again. */
  @Test
  void afterADamagedPushOrRoundTheCodecShouldForget() {
    trained(3, -5);
    answer(1, refused(Refusal.NORM_TOO_LARGE));
    assertThat(error()).containsExactly(0.0, 0.0);
    trained(3, -5);
    answer(1, new Outcome.Applied(6, 0, 1));
    assertThat(error()).containsExactly(3.0, 0.0);
    worker.on(round(Double.NaN, 1), effects);
    assertThat(effects.sent.getLast().message()).isInstanceOf(Pull.class);
    assertThat(error()).containsExactly(0.0, 0.0);
  }

  @Test
  void whatWasSentToAServerThatIsGoneShouldNotComeAgain() {
    trained(3, -5);
    worker.on(new Event.PeersChanged(view(2), 2), effects);
    answer(2, new Outcome.Welcome(1, 1));
    assertThat(codec.outcomes).isEmpty();
    assertThat(error()).as("the next server assigns those steps again").containsExactly(0.0, 0.0);
  }

  @ParameterizedTest
  @CsvSource({"true, 3", "false, 0"})
  void aNewIncarnationShouldKeepTheErrorOnlyIfNoPushWasOnItsWay(boolean answered, double kept) {
    trained(3, -5);
    if (answered) {
      answer(1, new Outcome.Applied(6, 0, 1));
    }
    worker.close();
    try (EncodingWorker next =
        new EncodingWorker(
            new LocalSgdWorker(7, 3, 0.5), encoder, 1, null, EncodingWorker.Room.OVERLAP)) {
      next.on(new Event.Started(new View(PeerId.worker(0), 2, 1, new TreeSet<>()), 0), effects);
    }
    assertThat(error()).containsExactly(kept, 0.0);
    assertThat(encoder.unanswered()).isEmpty();
  }

  @Test
  void whatCannotBeEncodedShouldBeSentUnencodedAndLeaveTheCodecAlone() {
    trained(3, -5);
    answer(1, new Outcome.Applied(6, 0, 1));
    codec.outcomes.clear();
    // A worker that does not look at its pushes: LocalSgdWorker reports this one as diverged.
    try (EncodingWorker careless =
        new EncodingWorker(new UncheckedWorker(), encoder, 1, null, EncodingWorker.Room.OVERLAP)) {
      careless.on(round(Double.NaN, 1), effects);
      PseudoGradient push = (PseudoGradient) effects.sent.getLast().message();
      assertThat(EncodedVector.payload(push.delta())).isNull();
      assertThat(firstTwo(push.delta().vector())).containsExactly(Double.NaN, 1.0);
      assertThat(error()).containsExactly(3.0, 0.0);
    }
    assertThat(codec.outcomes).isEmpty();
  }

  @Test
  void aPushThatALaterOneHasOvertakenShouldGoBackToTheCodec() {
    try (EncodingWorker careless =
        new EncodingWorker(new UncheckedWorker(), encoder, 1, null, EncodingWorker.Room.OVERLAP)) {
      careless.on(round(3, -5), effects);
      careless.on(round(4, 0), effects);
      assertThat(error()).containsExactly(0.0, 0.0);
      careless.on(
          new Event.Received(
              new GlobalModel(
                  new Header(7, PeerId.SERVER, 0, 1, 1, 5, 1),
                  pool.lease(),
                  2,
                  new Outcome.Applied(6, 0, 1),
                  null),
              1),
          effects);
    }
    assertThat(codec.outcomes).containsExactly(PushReturn.SUPERSEDED, null);
    assertThat(error()).containsExactly(0.0, -5.0);
  }

  /** Pushes every round at once, whatever is in it, and never waits. */
  private static final class UncheckedWorker implements ServerWorker {
    private long sequence;

    @Override
    public void on(Event event, Effects effects) {
      if (event instanceof Event.RoundTrained e) {
        Header header = new Header(7, PeerId.worker(0), 1, ++sequence, 1, 5, e.round());
        effects.send(
            PeerId.SERVER, new PseudoGradient(header, e.delta(), new RoundReport(4, 9, 1, 1, 0)));
      } else if (event instanceof Event.Received r && r.message() instanceof GlobalModel m) {
        m.discard();
      }
    }

    @Override
    public WorkerState state() {
      return new WorkerState(0, 1, 1, 5, sequence, false, null, List.of(), new LinkedHashMap<>());
    }

    @Override
    public void restore(WorkerState state) {}

    @Override
    public boolean atRest() {
      return true;
    }

    @Override
    public void close() {}
  }

  @Test
  void theCodecsMemoryAndAnUnansweredPushShouldBeSavedWithTheWorker() {
    trained(3, -5);
    LargestElement other = new LargestElement();
    PushEncoder restored = other.encoder(LENGTH);
    WorkerState saved = worker.state();
    try (EncodingWorker next =
        new EncodingWorker(new UncheckedWorker(), restored, 1, null, EncodingWorker.Room.OVERLAP)) {
      next.restore(copied(saved));
      assertThat(next.state().codec().keySet()).isEqualTo(saved.codec().keySet()).hasSize(2);
      next.on(
          new Event.Received(
              new GlobalModel(
                  new Header(7, PeerId.SERVER, 0, 1, 1, 5, 1),
                  pool.lease(),
                  2,
                  refused(Refusal.TOO_STALE),
                  null),
              1),
          effects);
      assertThat(other.outcomes).containsExactly(PushReturn.REFUSED);
      assertThat(firstTwo(restored.memory().firstEntry().getValue())).containsExactly(3.0, -5.0);
    }
  }

  private static WorkerState copied(WorkerState state) {
    LinkedHashMap<String, FlatVector> vectors = new LinkedHashMap<>();
    state
        .codec()
        .forEach((name, v) -> {
          Float32Vector copy = Float32Vector.allocate(v.length());
          copy.copyFrom(v);
          vectors.put(name, copy);
        });
    return state.with(vectors);
  }

  @Test
  void aStateThatWasSavedWithoutACodecShouldBeRestored() {
    WorkerState old =
        new WorkerState(0, 1, 1, 5, 9, false, null, new ArrayList<>(), new LinkedHashMap<>());
    worker.restore(old);
    assertThat(worker.state().sequence()).isEqualTo(9);
    assertThat(error()).containsExactly(0.0, 0.0);
  }

  @Test
  void aRoundShouldStartWithItsShareOfTheUnsentError() {
    CodecProvider.Request request =
        new CodecProvider.Request(Layout.of("x", LENGTH), 1, OptionValues.none(), true);
    PushEncoder bits = PushEncoder.of(new OneBitProvider(), request).orElseThrow();
    bits.memory().firstEntry().getValue().fill(8);
    List<Double> loaded = new ArrayList<>();
    Effects watching =
        new ForwardingEffects(effects) {
          @Override
          public void load(FlatVector parameters) {
            loaded.add(parameters.get(0));
          }
        };
    try (EncodingWorker cautious =
        new EncodingWorker(
            new LocalSgdWorker(7, 3, 0.5), bits, 0.25, null, EncodingWorker.Room.OVERLAP)) {
      cautious.on(new Event.Started(view(1), 0), watching);
      Event.Received answer = (Event.Received) received(1, 1, new Outcome.Welcome());
      ((GlobalModel) answer.message()).parameters().vector().fill(10);
      cautious.on(answer, watching);
    }
    assertThat(loaded).containsExactly(10 - 0.25 * 8);
  }
}
