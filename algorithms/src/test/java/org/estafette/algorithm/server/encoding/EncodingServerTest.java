package org.estafette.algorithm.server.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.View;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.FourBitProvider;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.Release;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerState;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A server whose parameters the test sets, and a worker that gets its answers as a network does.
 */
class EncodingServerTest {
  private static final int LENGTH = 16;
  private static final Layout LAYOUT = Layout.of("x", LENGTH);

  /** Bytes per second at which whole parameters take two steps. */
  private static final double SLOW = Float.BYTES * LENGTH;

  private static final PeerId WORKER = PeerId.worker(0);

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, LENGTH);
  private final PooledEffects fromServer = new PooledEffects(pool);
  private final LargestElement codec = new LargestElement(true);
  private final PushEncoder decoder = codec.answerEncoder(LENGTH);
  private final Float32Vector x = Float32Vector.allocate(LENGTH);
  private EncodingServer server = server(initial(5));

  /** What the worker's inner participant has loaded last. */
  private final Float32Vector loaded = Float32Vector.allocate(LENGTH);

  private final PooledEffects fromWorker = new PooledEffects(pool);
  private final Effects effects =
      new ForwardingEffects(fromWorker) {
        @Override
        public void load(FlatVector parameters) {
          loaded.copyFrom(parameters);
        }
      };
  private final PushEncoder encoder = codec.encoder(LENGTH);
  private EncodingWorker worker = worker(initial(5));
  private boolean changesPath;
  private boolean hasRounds = true;
  private @Nullable PushFormat format;

  private EncodingServer server(InitialParameters initial) {
    return new EncodingServer(
        new StubServer(),
        encoding ->
            encoding.codec().equals("largest")
                ? Optional.of(codec.answerEncoder(LENGTH))
                : Optional.of(fourBits()),
        initial,
        0,
        null);
  }

  private EncodingWorker worker(InitialParameters initial) {
    return new EncodingWorker(
        new LocalSgdWorker(7, 3, 0.5), encoder, 1, initial, EncodingWorker.Room.OVERLAP);
  }

  private static InitialParameters initial(double value) {
    return InitialParameters.ofSeed(
        () -> {
          Float32Vector values = Float32Vector.allocate(LENGTH);
          values.fill(value);
          return values;
        },
        () -> "all " + value);
  }

  private static PushEncoder fourBits() {
    return answersIn(new FourBitProvider().encoding()).orElseThrow();
  }

  private static Optional<PushEncoder> answersIn(Encoding encoding) {
    CodecProvider provider = Methods.of(CodecProvider.class).find(encoding.codec()).orElseThrow();
    OptionValues options = OptionValues.of(provider.methodInfo().options(), Map.of());
    return PushEncoder.ofAnswers(provider, new CodecProvider.Request(LAYOUT, 1, options));
  }

  /** Answers everything with the parameters as they are. */
  private final class StubServer implements Server {
    private long sent;
    private @Nullable Header asked;

    @Override
    public void on(Event event, Effects effects) {
      if (event instanceof Event.Received r) {
        asked = r.message().header();
      }
      if (asked != null) {
        Lease lease = effects.lease();
        lease.vector().copyFrom(x);
        Header h = asked;
        effects.send(
            h.sender(),
            new GlobalModel(
                new Header(7, PeerId.SERVER, 0, ++sent, 1, sent, 1),
                lease,
                h.sequence(),
                new Outcome.Applied(sent, 0, 1),
                hasRounds
                    ? new Assignment(sent, new TrainOrder(1, 0, 0, 0, 1), "test", null, format)
                    : null));
        if (event instanceof Event.Received r
            && r.message() instanceof org.estafette.algorithm.Update u) {
          u.discard();
        }
      }
    }

    @Override
    public boolean sameParameters(int shard, int other) {
      return !changesPath;
    }

    @Override
    public FlatVector parameters() {
      return x;
    }

    @Override
    public long version() {
      return sent;
    }

    @Override
    public long counter() {
      return sent;
    }

    @Override
    public ServerState state() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean atRest() {
      return true;
    }

    @Override
    public void restore(ServerState state) {}

    @Override
    public boolean finished() {
      return false;
    }

    @Override
    public void budget(long localSteps) {}

    @Override
    public Release release(PeerId who, String by, Effects effects) {
      return Release.UNKNOWN_WORKER;
    }

    @Override
    public void close() {}

    @Override
    public void shareParameters() {}

    @Override
    public @Nullable Lease lend(FlatVector vector) {
      return null;
    }

    @Override
    public void admit(PeerId worker, boolean ownData, boolean divides) {}

    @Override
    public void extraSteps(boolean extra) {}

    @Override
    public void startedByCoordinator(PeerId who) {}

    @Override
    public String whyUnused(PeerId who) {
      return "";
    }

    @Override
    public ExchangeTimes exchangeTimes() {
      return ExchangeTimes.NONE;
    }

    @Override
    public ServerState exactState() {
      return state();
    }

    @Override
    public boolean quarantine(PeerId who, Refusal reason, String detail, Effects effects) {
      return false;
    }
  }

  @AfterEach
  void noLeaseShouldBeLeft() {
    worker.close();
    server.close();
    fromWorker.close();
    fromServer.close();
    assertThat(pool.outstanding()).isZero();
  }

  private void join() {
    worker.on(new Event.Started(new View(WORKER, 1, 1, new TreeSet<>()), 0), effects);
    ask();
  }

  /** The server gets what the worker has sent last. */
  private GlobalModel ask() {
    Message question = fromWorker.sent.removeLast().message();
    server.on(new Event.Received(question, 0), fromServer);
    return fromServer.sent.getLast().model();
  }

  /** The worker gets an answer as from the network: as a difference if it is encoded. */
  private void arrive(GlobalModel sent) {
    fromServer.sent.removeIf(s -> s.message() == sent);
    EncodedVector.Payload payload = EncodedVector.payload(sent.parameters());
    Lease lease = pool.lease();
    lease.vector().copyFrom(payload == null ? sent.parameters().vector() : decode(payload));
    worker.on(
        new Event.Received(
            new GlobalModel(
                sent.header(),
                lease,
                sent.answers(),
                sent.outcome(),
                sent.assignment(),
                payload == null ? 0 : payload.base()),
            0),
        effects);
    sent.discard();
  }

  private FlatVector decode(EncodedVector.Payload payload) {

    return (payload.encoding().equals(fourBits().encoding()) ? fourBits() : decoder)
        .decode(payload);
  }

  /** Delivers the last answer, and returns the name of its codec. */
  private String deliver() {
    GlobalModel answer = fromServer.sent.getLast().model();
    Encoding encoding = EncodedVector.encoding(answer.parameters());
    arrive(answer);
    return encoding == null ? "whole" : encoding.codec();
  }

  private boolean hasExactParameters() {
    return loaded.segment().mismatch(x.segment()) < 0;
  }

  /** Moves the parameters from the initial ones, in a way that 8 bits cannot hold. */
  private void learn() {
    x.fill(5);
    x.set(0, 6);
    x.set(1, 5.3001);
    x.set(2, 5.1001);
  }

  private void train() {
    long round = fromWorker.trained.getLast();
    Lease delta = pool.lease();
    delta.vector().fill(1);
    worker.on(
        new Event.RoundTrained(round, new TrainedRound(1, 1, 1, 1, 1), 1, delta, false, 1),
        effects);
  }

  private static List<Double> firstTwo(FlatVector v) {
    return List.of(v.get(0), v.get(1));
  }

  @Test
  void aWorkerShouldBeSentWhatItLacks() {
    x.fill(5);
    join();
    GlobalModel first = fromServer.sent.getLast().model();
    assertThat(EncodedVector.payload(first.parameters())).as("whole").isNull();
    arrive(first);
    x.set(0, 8);
    x.set(1, 7);
    train();
    GlobalModel second = ask();
    assertThat(EncodedVector.payload(second.parameters()).bytes()).isEqualTo(8);
    assertThat(firstTwo(second.parameters().vector())).containsExactly(8.0, 5.0);
    arrive(second);
    assertThat(firstTwo(loaded)).containsExactly(8.0, 5.0);
    train();
    arrive(ask());
    assertThat(loaded.segment().mismatch(x.segment())).as("the rest with the next").isEqualTo(-1);
  }

  @Test
  void afterALostAnswerFullParametersShouldBeSent() {
    join();
    arrive(fromServer.sent.getLast().model());
    train();
    GlobalModel lost = ask();
    x.fill(3);
    worker.on(new Event.TimerFired("answer", 9), effects);
    GlobalModel again = ask();
    assertThat(again.answers()).isEqualTo(lost.answers());
    assertThat(EncodedVector.payload(again.parameters())).isNull();
    arrive(again);
    assertThat(loaded.segment().mismatch(x.segment())).isEqualTo(-1);
    train();
    assertThat(EncodedVector.payload(ask().parameters())).as("and continue from there").isNotNull();
  }

  @Test
  void aDifferenceFromAMissingAnswerShouldBeRefused() {
    join();
    GlobalModel first = fromServer.sent.getLast().model();
    arrive(first);
    train();
    GlobalModel second = ask();
    worker.on(
        new Event.Received(
            new GlobalModel(
                second.header(),
                pool.lease(),
                second.answers(),
                second.outcome(),
                second.assignment(),
                99),
            0),
        effects);
    assertThat(fromWorker.decisions.getLast())
        .isInstanceOfSatisfying(
            Decision.Refused.class,
            r ->
                assertThat(r.detail())
                    .isEqualTo("difference from answer 99 (expected 1, the last)"));
    assertThat(fromWorker.trained).as("it still waits").hasSize(1);
    arrive(second);
    assertThat(fromWorker.trained).hasSize(2);
  }

  @Test
  void initialParametersShouldArriveExactlyAsADifferenceOfZero() {
    x.fill(5);
    encoder.link(SLOW);
    join();
    assertThat(deliver()).isEqualTo("4-bit");
    assertThat(hasExactParameters()).isTrue();
    x.set(0, 8);
    train();
    ask();
    assertThat(deliver()).isEqualTo("largest");
    assertThat(hasExactParameters()).isTrue();
  }

  @Test
  void aLateWorkerShouldGetWhatWasLearnedInFourBitsAndTheRestLater() {
    learn();
    encoder.link(SLOW);
    join();
    assertThat(deliver()).isEqualTo("4-bit");
    assertThat(hasExactParameters()).isFalse();
    assertThat(loaded.get(1)).isCloseTo(5.3001, within(0.1));
    for (int round = 0; round < LENGTH; round++) {
      train();
      ask();
      assertThat(deliver()).isEqualTo("largest");
    }
    assertThat(hasExactParameters()).isTrue();
  }

  @Test
  void aLostAnswerShouldNotCostWholeParametersOnASlowLink() {
    learn();
    encoder.link(SLOW);
    join();
    deliver();
    train();
    ask();
    x.set(3, 7);
    worker.on(new Event.TimerFired("answer", 9), effects);
    ask();
    assertThat(deliver()).isEqualTo("4-bit");
    assertThat(loaded.get(3)).isCloseTo(7, within(0.02));
  }

  @Test
  void aChangeOfPathShouldNotComputeTheInitialParametersAgain() {
    learn();
    encoder.link(SLOW);
    join();
    assertThat(deliver()).isEqualTo("4-bit");
    changesPath = true;
    train();
    ask();
    assertThat(deliver()).isEqualTo("whole");
    assertThat(hasExactParameters()).isTrue();
  }

  @Test
  void aWorkerWithOtherInitialParametersShouldGetWholeOnes() {
    learn();
    worker = worker(initial(4));
    encoder.link(SLOW);
    join();
    assertThat(deliver()).isEqualTo("whole");
    assertThat(hasExactParameters()).isTrue();
  }

  @Test
  void aLinkThatTurnsOutFastShouldCarryExactParametersBeforeTheFirstRound() {
    learn();
    encoder.link(Double.NaN);
    join();
    encoder.link(4 * SLOW);
    assertThat(deliver()).isEqualTo("4-bit");
    assertThat(fromWorker.trained).isEmpty();
    ask();
    assertThat(deliver()).isEqualTo("whole");
    assertThat(hasExactParameters()).isTrue();
    assertThat(fromWorker.trained).hasSize(1);
  }

  @Test
  void aWorkerThatOffersNoInitialParametersShouldGetWholeParameters() {
    for (long sequence = 1; sequence <= 3; sequence++) {
      Header h = new Header(7, WORKER, 1, sequence, 1, 0, 0);
      Pull.Offer offer = new Pull.Offer(false, false, true, false, false, null);
      server.on(new Event.Received(new Pull(h, 1, false, offer), 0), fromServer);
      assertThat(EncodedVector.payload(fromServer.sent.getLast().model().parameters())).isNull();
    }
  }

  @Test
  void aScriptsOwnParametersShouldSaveOnlyTheFirstWholeModel() {
    InitialParameters ofScript = InitialParameters.ofScript(initial(5)::values, () -> "all 5");
    server = server(ofScript);
    worker = worker(ofScript);
    learn();
    encoder.link(SLOW);
    join();
    assertThat(deliver()).isEqualTo("4-bit");

    train();
    ask();
    worker.on(new Event.TimerFired("answer", 9), effects);
    ask();

    assertThat(deliver()).as("the script has trained, so they are gone").isEqualTo("whole");
    assertThat(hasExactParameters()).isTrue();
  }

  @Test
  void aWorkerThatHasWaitedShouldGetWhatItMissedInFourBits() {
    format = new PushFormat(null, 1);
    x.fill(5);
    join();
    deliver();
    train();
    hasRounds = false;
    ask();
    deliver();
    learn();
    hasRounds = true;

    server.on(new Event.TimerFired("wake", 9), fromServer);

    assertThat(deliver()).isEqualTo("4-bit");
    assertThat(loaded.get(1)).isCloseTo(5.3001, within(0.1));
  }
}
