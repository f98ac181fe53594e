package org.estafette.algorithm.server.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.OneBitProvider;
import org.estafette.algorithm.codec.PushDecoder;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.Series;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.server.ForwardingServer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.testing.PooledEffects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A server that has room for the record of one model, and workers that add up what it sends. */
final class SharedAnswersTest {
  private static final int LENGTH = 4096;
  private static final int WORKERS = 16;
  private static final Layout LAYOUT = Layout.of("x", LENGTH);
  private static final CodecProvider CODEC = new OneBitProvider();

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, LENGTH);
  private final PooledEffects effects = new PooledEffects(pool);
  private final PushDecoder decoder = new PushDecoder(LAYOUT, List.of(CODEC));
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<PeerId, Float32Vector> models = new HashMap<>();
  private final List<Header> waiting = new ArrayList<>();
  private Lease x = pool.lease();
  private long sequence;

  private final EncodingServer server =
      new EncodingServer(
          new InRounds(),
          _ ->
              PushEncoder.ofAnswers(
                  CODEC, new CodecProvider.Request(LAYOUT, 1, OptionValues.none())),
          null,
          Float.BYTES * LENGTH,
          false,
          null);

  /** Answers all who have asked when a timer fires. */
  private final class InRounds extends ForwardingServer {
    InRounds() {
      super(null);
    }

    @Override
    public void on(Event event, Effects to) {
      if (event instanceof Event.Received r) {
        waiting.add(r.message().header());
        if (r.message() instanceof Update update) {
          update.discard();
        }
        return;
      }
      for (Header asked : waiting) {
        Header header = new Header(7, PeerId.SERVER, 0, ++sequence, 1, sequence, 1);
        Assignment next =
            new Assignment(sequence, new TrainOrder(1, 0, 0, 0, 1), "test", null, null);
        to.send(
            asked.sender(),
            new GlobalModel(
                header, x.retain(), asked.sequence(), new Outcome.Applied(sequence, 0, 1), next));
      }
      waiting.clear();
    }

    @Override
    public boolean sameParameters(int shard, int other) {
      return true;
    }

    @Override
    public void close() {}
  }

  private Header from(int slot) {
    return new Header(7, PeerId.worker(slot), 1, ++sequence, 1, 0, 1);
  }

  private void join(boolean readSeries) {
    x.vector().fill(0);
    Pull.Offer offer = new Pull.Offer(false, false, true, readSeries, false, null);
    for (int slot = 0; slot < WORKERS; slot++) {
      server.on(new Event.Received(new Pull(from(slot), 1, false, offer), 0), effects);
    }
    answer();
  }

  /** The first so many workers push. */
  private List<EncodedVector.Payload> round(int workers) {
    for (int slot = 0; slot < workers; slot++) {
      Lease push = EncodedVector.arrived(pool.lease(), CODEC.encoding());
      server.on(
          new Event.Received(
              new PseudoGradient(from(slot), push, new RoundReport(1, 1, 1, 1, 0)), 0),
          effects);
    }
    x = x.toChange(pool::lease);
    for (int i = 0; i < LENGTH; i++) {
      x.vector().set(i, x.vector().get(i) + random.nextGaussian());
    }
    return answer();
  }

  private List<EncodedVector.Payload> answer() {
    server.on(new Event.TimerFired("round", 0), effects);
    List<EncodedVector.Payload> payloads = new ArrayList<>();
    for (PooledEffects.Sent sent : effects.sent) {
      Lease meant = sent.model().parameters();
      Float32Vector model = models.computeIfAbsent(sent.to(), _ -> Float32Vector.allocate(LENGTH));
      EncodedVector.Payload payload = EncodedVector.payload(meant);
      if (payload == null) {
        model.copyFrom(meant.vector());
      } else {
        MemorySegment bytes =
            ((Float32Vector) payload.memory().vector()).segment().asSlice(0, payload.bytes());
        decoder.view(payload.encoding(), bytes).forEach(term -> term.addTo(model, 1));
        payloads.add(payload);
      }
      assertThat(model.segment().mismatch(((Float32Vector) meant.vector()).segment()))
          .as("what the server takes %s to have", sent.to())
          .isEqualTo(-1);
    }
    effects.close();
    return payloads;
  }

  @AfterEach
  void noLeaseShouldBeLeft() {
    server.close();
    x.close();
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void aCommonRoundShouldBeEncodedOnceFromOneRecord() {
    join(true);
    for (int round = 0; round < 3; round++) {
      List<EncodedVector.Payload> answers = round(WORKERS);

      assertThat(answers)
          .hasSize(WORKERS)
          .allMatch(each -> each.memory() == answers.getFirst().memory());
      assertThat(pool.outstanding()).as("the model and its record").isEqualTo(2);
    }
  }

  @Test
  void aWorkerThatHasMissedRoundsShouldCatchUpWithTheSameBytes() {
    join(true);
    round(WORKERS);
    round(WORKERS - 1);
    round(WORKERS - 1);

    assertThat(round(WORKERS).getLast().encoding()).isEqualTo(Series.ENCODING);
    assertThat(models.values())
        .allMatch(model -> model.segment().mismatch(models.get(PeerId.worker(0)).segment()) < 0);
  }

  @Test
  void workersThatCannotReadASeriesShouldNeverGetOne() {
    join(false);
    round(WORKERS);
    round(WORKERS - 1);

    assertThat(round(WORKERS))
        .hasSize(WORKERS)
        .allMatch(each -> each.encoding().equals(CODEC.encoding()));
  }
}
