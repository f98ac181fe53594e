package org.estafette.algorithm.stage.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.stage.Flush;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a stage does with packets that it should not get. */
class StageMessagesTest {
  private static final int DRIVER = PacketSender.COORDINATOR;

  private final ChainFixture run = new ChainFixture();
  private final ChainTrainer chain = run.chain(3, new Flush());
  private final ShuffledLink link = run.links.getFirst();
  private final Stage middle = link.stages.get(1);
  private final ChainPlan plan = middle.plan();

  @AfterEach
  void leaksNothing() {
    run.close();
  }

  private Packet packet(long chainId, long round, ChainMessage message, int elements) {
    return new Packet(
        new ChainEnvelope(chainId, round, message).encode(),
        link.lease(elements),
        (long) Float.BYTES * elements);
  }

  private void assertRefused(int host, ChainMessage message, int elements, String reason) {
    assertThatThrownBy(() -> middle.receive(host, packet(plan.id(), 9, message, elements)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("stage 1 got from host " + host)
        .hasMessageContaining(reason);
  }

  @Test
  void dropsPacketsOfAnotherChainOrAnEarlierRound() {
    ChainMessage nans = new ChainMessage.Put(StageWork.PARAMETERS, new Span(0, 4));

    middle.receive(DRIVER, packet(plan.id() - 1, 1, nans, 4));
    middle.receive(DRIVER, packet(plan.id(), 0, nans, 4));

    assertThat(ChainFixture.delta(chain).squaredNorm()).isZero();
  }

  @Test
  void refusesWhatIsOutOfRangeOrFromTheWrongHost() {
    assertRefused(DRIVER, new ChainMessage.Put(0, new Span(Long.MAX_VALUE, 4)), 4, "4 elements at");
    assertRefused(DRIVER, new ChainMessage.Put(3, new Span(0, 4)), 4, "of vector 3");
    assertRefused(DRIVER, new ChainMessage.Put(0, new Span(0, 8)), 4, "16 bytes (expected 32)");
    assertRefused(DRIVER, new ChainMessage.Get(0, new Span(0, -1)), 1, "-1 elements");
    assertRefused(DRIVER, new ChainMessage.Tokens(1, 1, 1), 4, "outside a round");
    assertRefused(
        DRIVER, new ChainMessage.Begin(new RoundShape(1, 1), 0, 5, List.of()), 1, "the same model");
    assertRefused(plan.host(0), new ChainMessage.Get(0, new Span(0, 4)), 1, "Get");
    assertRefused(plan.host(2), new ChainMessage.Forward(0), 4, "Forward");
    assertRefused(plan.host(0), new ChainMessage.Tied(), 4, "Tied");
    assertRefused(99, new ChainMessage.Norm(1), 1, "Norm");
  }

  @Test
  void holdsNoMoreActivationsThanTheScheduleAllows() {
    for (int m = 0; m < 3; m++) {
      middle.receive(plan.host(0), packet(plan.id(), 9, new ChainMessage.Forward(m), 4));
    }

    assertRefused(plan.host(0), new ChainMessage.Forward(3), 4, "more than 3 micro-batches");
  }

  @Test
  void aDamagedHeadIsReadOrRefused() {
    Random random = new Random(35);
    List<ChainMessage> messages =
        List.of(
            new ChainMessage.Begin(new RoundShape(5, 2), 1, 64, List.of(new Span(0, 16))),
            new ChainMessage.Done(2, true, List.of(0.5, 3.0)),
            new ChainMessage.Restore(true, List.of(1.0)),
            new ChainMessage.Tokens(0.25, 0.1, 8));
    int refused = 0;
    for (ChainMessage message : messages) {
      ChainEnvelope envelope = new ChainEnvelope(7, 3, message);
      byte[] head = envelope.encode();
      assertThat(ChainEnvelope.decode(head)).isEqualTo(envelope);
      for (int i = 0; i < 500; i++) {
        byte[] damaged =
            Arrays.copyOf(head, i % 2 == 0 ? head.length : 1 + random.nextInt(2 * head.length));
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
        try {
          assertThat(ChainEnvelope.decode(damaged).encode()).hasSameSizeAs(damaged);
        } catch (IllegalArgumentException _) {
          refused++;
        }
      }
    }
    assertThat(refused).isGreaterThan(1000);
  }

  @Test
  void aPlanTravelsAsBytes() {
    run.eightBits = true;
    byte[] bytes = run.plan(3).encode();

    assertThat(ChainPlan.decode(ByteBuffer.wrap(bytes))).isEqualTo(run.plan(3));
    assertThatThrownBy(() -> ChainPlan.decode(ByteBuffer.wrap(bytes, 0, bytes.length - 1)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
