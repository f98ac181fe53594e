package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EightBitProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.FourBitProvider;
import org.estafette.algorithm.codec.FragmentsProvider;
import org.estafette.algorithm.codec.OneBitProvider;
import org.estafette.algorithm.codec.TwoBitProvider;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.FakeWorker;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.OptimizerLimits;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.Timing;
import org.junit.jupiter.api.Test;

/** One worker with the codec auto, in a run of 1,000 steps of a second. */
final class WorkerCodecTest {
  private static final Map<Integer, CodecProvider> WHOLE =
      Map.of(
          8,
          new EightBitProvider(),
          4,
          new FourBitProvider(),
          2,
          new TwoBitProvider(),
          1,
          new OneBitProvider());

  private final Roster roster =
      Scheduler.ofServer(
              Timing.FREE,
              new LocalSteps.ByCost(1, 0.3),
              BatchSize.INDIVISIBLE,
              new OptimizerLimits(1, 8, false),
              0.6)
          .roster();

  private final FakeWorker worker = new FakeWorker(1);
  private final Link link = worker.link();
  private final WorkerCodec codec = new WorkerCodec(link);
  private Level level = new Level(1, 1);

  private void pull(boolean mayOverlap) {
    Pull.Offer offer = new Pull.Offer(true, false, mayOverlap, false, false, null);
    codec.pulled(new Pull(new Header(1, PeerId.worker(0), 1, 1, 1, 0, 0), 1, false, offer));
  }

  /** Pushes in the bits that were asked for, over a link on which float32 takes that long. */
  private void exchange(int rounds, double cost) {
    for (int round = 0; round < rounds; round++) {
      push(cost * level.perParameter() / Float.SIZE);
    }
  }

  private void push(double seconds) {
    CodecProvider writer =
        level.fragments() > 1 ? new FragmentsProvider() : WHOLE.get(level.bits());
    codec.pushed(EncodedVector.arrived(Update.NO_TENSOR, writer.encoding()), seconds);
    roster.replan(List.of(worker), 1000, 0);
    level = link.adapts() && link.plan() != null ? plan().level() : level;
  }

  private LinkPlan plan() {
    return Objects.requireNonNull(link.plan());
  }

  @Test
  void aLinkThatChangesShouldBeFollowedInBothDirections() {
    pull(true);
    exchange(12, 2);
    assertThat(plan()).isEqualTo(new LinkPlan(new Level(8, 1), 0.5, false));

    exchange(8, 240);
    assertThat(plan()).isEqualTo(new LinkPlan(Level.QUARTER_BIT, 1.875, true));

    exchange(20, 1);
    assertThat(plan()).isEqualTo(new LinkPlan(new Level(8, 1), 0.25, false));
  }

  @Test
  void theWholeModelAfterAWaitShouldNotMakeTheLinkLookSlower() {
    pull(true);
    exchange(8, 2400);

    for (int trial = 0; trial < 3; trial++) {
      codec.waits();
      pull(true);
      push(240 / 2.0 * (1 + level.perParameter() / Float.SIZE));
    }

    assertThat(plan().seconds()).isCloseTo(1.875, within(1e-9));
  }

  @Test
  void aWorkerWithoutMemoryForOverlapShouldOnlyCompress() {
    pull(false);
    exchange(8, 240);

    assertThat(plan()).isEqualTo(new LinkPlan(Level.QUARTER_BIT, 1.875, false));
  }

  @Test
  void aWorkerShouldTakeTheTurnOfTheOthersButStillSendEveryFragment() {
    pull(true);
    exchange(3, 240);

    List<Long> turns = new ArrayList<>();
    for (long common = 100; common < 140; common += 4) {
      codec.begins(OptionalLong.of(common));
      turns.add(codec.turn().orElseThrow());
    }

    assertThat(turns).containsExactly(100L, 101L, 102L, 103L, 104L, 105L, 106L, 107L, 132L, 133L);
  }
}
