package org.estafette.algorithm.privacy.masks;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.KeyMessage.Topic;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.View;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.testing.RecordedEffects;
import org.estafette.testing.ServerRig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Secure aggregation between real participants, with workers that drop out at every point. */
class DroppingOutTest {
  private static final int LENGTH = ServerRig.DIMENSION;

  /** When the server loses a worker. What the worker has sent by then still arrives, but late. */
  private enum Leaves {
    NEVER,
    BEFORE_ITS_PUSH_ARRIVES,
    AFTER_ITS_PUSH,
    BEFORE_ITS_SEEDS_ARRIVE,
    AFTER_ITS_SEEDS
  }

  /** Workers act in the order of their slots, so all fates in all slots are all orders. */
  @Test
  void noOrderOfDroppingOutShouldUncoverAPush() {
    int workers = 4;
    Leaves[] all = Leaves.values();
    for (int n = 0; n < Math.pow(all.length, workers); n++) {
      Leaves[] fates = new Leaves[workers];
      for (int slot = 0, rest = n; slot < workers; slot++, rest /= all.length) {
        fates[slot] = all[rest % all.length];
      }
      Run run = new Run(fates);
      run.round();
      long version = run.server.version();
      run.round(); // A repeated round would give the server a second sum of the same pushes.
      assertThat(run.curious.uncovered()).as(Arrays.toString(fates)).isEmpty();
      if (Arrays.stream(fates).filter(f -> f == Leaves.NEVER).count() >= 2) {
        assertThat(run.server.version()).as(Arrays.toString(fates)).isGreaterThan(version);
      }
      // A mask that was left in would be of the order of the range.
      assertThat(run.server.parameters().get(0)).as(Arrays.toString(fates)).isBetween(-0.01, 0.0);
    }
  }

  @Test
  void theCuriousServerShouldUncoverAPushWhoseSeedsItHas() {
    Run run = new Run(Leaves.NEVER, Leaves.NEVER, Leaves.NEVER);
    run.round();
    KeyMessage own = requireNonNull(run.workers.getFirst().seeds);
    run.curious.sawSeeds(
        KeyMessage.of(own.header(), Topic.SEEDS, Map.of(1, new byte[0], 2, new byte[0])));
    assertThat(run.curious.uncovered()).containsExactly("push of 0 from step 0");
  }

  @Test
  void aWorkerThatLeavesAfterItsSeedsShouldStayInTheMean() {
    Run run = new Run(Leaves.AFTER_ITS_SEEDS, Leaves.NEVER, Leaves.NEVER);
    run.round();
    assertThat(run.server.parameters().get(0)).isCloseTo(-0.002, within(1e-6));
    assertThat(run.effects.decisions(Decision.Applied.class)).hasSize(3);
  }

  @Test
  void aRoundWhoseSeedsAreLostShouldLeaveTheModelAloneAndSaySo() {
    Run run = new Run(Leaves.BEFORE_ITS_SEEDS_ARRIVE, Leaves.NEVER, Leaves.NEVER);
    run.round();
    assertThat(run.server.version()).isEqualTo(1);
    assertThat(run.server.parameters().get(0)).isZero();
    assertThat(run.effects.decisions(Decision.Refused.class))
        .singleElement()
        .satisfies(r -> assertThat(r.detail()).contains("left before it sent its seeds"));
  }

  @Test
  void aWorkerShouldNotRevealSeedsForASecondSum() {
    Run run = new Run(Leaves.NEVER, Leaves.NEVER, Leaves.NEVER);
    run.workers.forEach(Run.Worker::push);
    Run.Worker first = run.workers.getFirst();
    KeyMessage smaller =
        KeyMessage.of(
            requireNonNull(first.round).header(),
            Topic.PRESENT,
            Map.of(0, new byte[0], 1, new byte[0]));
    assertThatThrownBy(() -> first.receive(smaller)).hasMessageContaining("one sum per round");
  }

  @Test
  void theRunShouldGoOnAfterAllWorkersOfARoundWereReplaced() {
    Run run = new Run(Leaves.NEVER, Leaves.NEVER);
    run.start(0, 2);
    run.start(1, 2);
    for (int i = 0; i < 3; i++) {
      run.round();
    }
    assertThat(run.server.version()).isPositive();
  }

  private static final class Run {
    final CuriousServer curious = new CuriousServer();
    final RecordedEffects effects = new RecordedEffects(LENGTH);
    final SortedSet<PeerId> live = new TreeSet<>();
    final List<Worker> workers = new ArrayList<>();
    final MaskingServer server;
    final Leaves[] fates;

    Run(Leaves... fates) {
      this.fates = fates;
      this.server =
          new MaskingServer(
              ParameterServer.synchronous(
                  ServerRig.plan(1000),
                  Float64Vector.zeros(LENGTH),
                  new LinearOuter(new Rules.Sgd(1), LENGTH, Precision.FLOAT64),
                  RoundTerms.mean(fates.length, 30)),
              1);
      IntStream.range(0, fates.length).forEach(slot -> live.add(PeerId.worker(slot)));
      tell(new Event.Started(view(), 0));
      IntStream.range(0, fates.length).forEach(slot -> start(slot, 1));
    }

    void start(int slot, int incarnation) {
      Worker worker = new Worker(slot, incarnation);
      if (slot < workers.size()) {
        workers.set(slot, worker);
      } else {
        workers.add(worker);
      }
      worker.masking.on(
          new Event.Started(new View(PeerId.worker(slot), incarnation, 1, live), 0), worker.out);
      worker.deliver();
    }

    View view() {
      return new View(PeerId.SERVER, 1, 1, live);
    }

    void tell(Event event) {
      server.on(event, effects);
      while (!effects.sent.isEmpty()) {
        RecordedEffects.Sent sent = effects.sent.removeFirst();
        if (live.contains(sent.to())) {
          workers.get(sent.to().slot()).receive(sent.message());
        }
      }
    }

    void round() {
      for (Worker worker : workers) {
        worker.leaveIf(Leaves.BEFORE_ITS_PUSH_ARRIVES);
        worker.push();
        worker.leaveIf(Leaves.AFTER_ITS_PUSH);
      }
      for (Worker worker : workers) {
        worker.leaveIf(Leaves.BEFORE_ITS_SEEDS_ARRIVE);
        worker.deliver();
        worker.leaveIf(Leaves.AFTER_ITS_SEEDS);
      }
      workers.forEach(Worker::deliver);
    }

    final class Worker {
      final int slot;
      final RecordedEffects out = new RecordedEffects(LENGTH);
      final MaskingWorker masking;
      @Nullable Assignment assignment;
      @Nullable KeyMessage round;
      @Nullable KeyMessage seeds;

      Worker(int slot, int incarnation) {
        byte[] secret = new byte[MaskKeys.BYTES];
        Arrays.fill(secret, (byte) (16 * incarnation + slot));
        double never = Double.POSITIVE_INFINITY;
        this.slot = slot;
        this.masking =
            new MaskingWorker(new LocalSgdWorker(ServerRig.RUN, never, 1), secret, 1, never);
      }

      void receive(Message message) {
        if (message instanceof GlobalModel model) {
          assignment = model.assignment();
        } else if (message instanceof KeyMessage m && m.topic() == Topic.PARTICIPANTS) {
          round = m;
        }
        masking.on(new Event.Received(message, 0), out);
      }

      void push() {
        Assignment due = assignment;
        if (due == null) {
          return;
        }
        assignment = null;
        Float64Vector delta = Float64Vector.zeros(LENGTH);
        delta.fill(0.001 * (slot + 1));
        TrainedRound result = new TrainedRound(due.order().steps(), 1, 1, 1, 1);
        masking.on(
            new Event.RoundTrained(due.round(), result, 1, Lease.unpooled(delta), false, 0), out);
        curious.sawPush(
            slot,
            "push of " + slot + " from step " + due.order().shardStep(),
            requireNonNull(round));
        if (!out.sent.isEmpty()) {
          deliverOne();
        }
      }

      void deliver() {
        while (!out.sent.isEmpty()) {
          deliverOne();
        }
      }

      private void deliverOne() {
        Message message = out.sent.removeFirst().message();
        if (message instanceof KeyMessage m && m.topic() == Topic.SEEDS) {
          seeds = m;
          curious.sawSeeds(m);
        }
        // The server's driver reports a sender that has left once more.
        tell(new Event.Received(message, 0));
        tell(new Event.PeersChanged(view(), 0));
      }

      void leaveIf(Leaves now) {
        if (fates[slot] == now && live.remove(PeerId.worker(slot))) {
          tell(new Event.PeersChanged(view(), 0));
        }
      }
    }
  }
}
