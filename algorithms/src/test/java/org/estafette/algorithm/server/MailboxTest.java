package org.estafette.algorithm.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.mailbox.SynchronousRound;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.testing.ServerRig;
import org.junit.jupiter.api.Test;

/** What a server lets its mailbox see and do, and what it does with updates that are left. */
final class MailboxTest {
  private static final Mailbox KEEPS = (_, _) -> {};

  private static ServerRig rig(long budget, Mailbox mailbox) {
    return new ServerRig(
        new ParameterServer(
            TwoWorkers.plan(budget, true),
            Float64Vector.zeros(ServerRig.DIMENSION),
            new LinearOuter(new Rules.Sgd(1), ServerRig.DIMENSION, Precision.FLOAT64),
            mailbox));
  }

  private static int rounds(ServerRig rig, int slot) {
    return (int)
        rig.effects.decisions(Decision.Assigned.class).stream()
            .filter(assigned -> assigned.worker().slot() == slot)
            .count();
  }

  @Test
  void shouldSeeEachUpdateAndTheRun() {
    List<String> seen = new ArrayList<>();
    Mailbox probe =
        (update, run) -> {
          seen.add(
              List.of(
                      update.sender(),
                      update.steps(),
                      update.baseVersion(),
                      update.staleness(),
                      run.now(),
                      run.alive(),
                      run.expected(),
                      run.model().get(0))
                  .toString());
          run.apply(update, 0.5);
          run.answer(update.sender());
          run.figure("staleness", (double) update.staleness());
        };
    try (ServerRig rig = rig(100, probe).start(2)) {
      rig.give(rig.push(0, 2, 2));
      rig.now = 7;
      rig.give(rig.push(1, 2, 4));
      assertThat(seen)
          .containsExactly(
              "[worker-0, 1, 0, 0, 0.0, [worker-0, worker-1], [worker-1], 0.0]",
              "[worker-1, 1, 0, 1, 7.0, [worker-0, worker-1], [worker-0], -1.0]");
      assertThat(rig.parameters()).containsOnly(-3);
      assertThat(rig.effects.decisions(Decision.Figure.class).getLast())
          .isEqualTo(new Decision.Figure("staleness", 1));
    }
  }

  @Test
  void theSynchronousRoundShouldNeedNothingButThePublicInterface() {
    try (ServerRig rig = rig(100, new SynchronousRound()).start(3)) {
      rig.give(rig.push(1, 2, 4));
      rig.give(rig.push(0, 2, 2));
      assertThat(rig.parameters()).containsOnly(0);
      assertThat(rounds(rig, 1)).isEqualTo(1);
      rig.live(0, 1);
      assertThat(rig.parameters()).containsOnly(-3);
      assertThat(rig.server.state().localSteps()).isEqualTo(2);
      assertThat(rig.effects.lastTo(0).model().outcome()).isEqualTo(new Outcome.Applied(1, 0, 0.5));
      assertThat(rounds(rig, 1)).isEqualTo(2);
    }
  }

  @Test
  void aDeadlineShouldWakeIt() {
    Mailbox patient =
        new Mailbox() {
          @Override
          public void receive(Arrival update, Context run) {
            run.wakeAt(5);
          }

          @Override
          public void wake(Context run) {
            if (run.now() >= 5) {
              drain(run);
            }
          }
        };
    try (ServerRig rig = rig(100, patient).start(1)) {
      rig.give(rig.push(0, 2, 1));
      assertThat(rig.server.version()).isZero();
      rig.now = Math.nextDown(5.0);
      rig.timer(ServerMailbox.TIMER);
      assertThat(rig.parameters()).containsOnly(-1);
      assertThat(rounds(rig, 0)).isEqualTo(2);
    }
  }

  @Test
  void aWaitingUpdateShouldBeAssignedAgainAfterACheckpoint() {
    try (ServerRig first = rig(2, KEEPS).start(2);
        ServerRig next = rig(2, Mailbox.ON_ARRIVAL)) {
      first.give(first.push(0, 2, 1));
      assertThat(first.server.state().localSteps()).isZero();
      next.server.restore(first.server.state());
      next.generation = 2;
      next.start(0).pull(2, 1);
      List<Long> steps = new ArrayList<>();
      for (int sequence = 2; sequence <= 3; sequence++) {
        steps.add(next.effects.lastTo(2).assignment().order().shardStep());
        next.give(next.push(2, sequence, 1));
      }
      assertThat(steps).containsExactlyInAnyOrder(0L, 1L);
      assertThat(next.server.finished()).isTrue();
    }
  }

  @Test
  void theUpdateOfADeadWorkerShouldBeAssignedAgainAndTheLastOnesDrained() {
    try (ServerRig rig = rig(2, KEEPS).start(2)) {
      rig.give(rig.push(0, 2, 1));
      rig.live(1);
      rig.give(rig.push(1, 2, 2));
      assertThat(rig.effects.lastTo(1).assignment().order().shardStep()).isZero();
      rig.give(rig.push(1, 3, 4));
      assertThat(rig.parameters()).containsOnly(-6);
      assertThat(rig.server.finished()).isTrue();
    }
  }

  @Test
  void aRepeatedPushShouldWaitOnceAndARepeatedRoundReplaceIt() {
    try (ServerRig rig = rig(100, KEEPS).start(2)) {
      rig.give(rig.push(0, 2, 1));
      rig.give(rig.push(0, 2, 1));
      rig.pull(0, 1);
      assertThat(rounds(rig, 0)).isOne();
      rig.pull(0, 3);
      assertThat(rig.effects.lastTo(0).assignment().order().shardStep()).isZero();
      rig.give(rig.push(0, 4, 2));
      rig.give(rig.push(1, 2, 4));
      assertThat(rig.parameters()).containsOnly(-6);
      assertThat(rig.server.state().localSteps()).isEqualTo(2);
    }
  }

  @Test
  void aRefusedUpdateShouldBeAssignedAgain() {
    try (ServerRig rig = rig(1, (update, run) -> run.refuse(update, Refusal.TOO_STALE)).start(1)) {
      rig.give(rig.push(0, 2, 1));
      assertThat(rig.effects.lastTo(0).model().outcome())
          .isEqualTo(new Outcome.Refused(Refusal.TOO_STALE, "refused by the mailbox"));
      assertThat(rounds(rig, 0)).isEqualTo(2);
      assertThat(rig.server.state().localSteps()).isZero();
    }
  }

  @Test
  void aWorkerShouldWaitForItsAnswerAndTheRunEndIfItDies() {
    try (ServerRig rig = rig(3, (update, run) -> run.apply(update, 1)).start(2)) {
      rig.give(rig.push(0, 2, 1));
      assertThat(rig.server.version()).isOne();
      assertThat(rounds(rig, 0)).isOne();
      rig.give(rig.push(1, 2, 1));
      assertThat(rounds(rig, 0)).isEqualTo(2);
    }
    Mailbox silent =
        (update, run) -> {
          run.apply(update, 1);
          run.wakeAt(100);
        };
    try (ServerRig rig = rig(1, silent).start(1)) {
      rig.give(rig.push(0, 2, 1));
      rig.live();
      assertThat(rig.server.finished()).isTrue();
    }
  }

  @Test
  void itsVectorsShouldSurviveACheckpoint() {
    Mailbox perWorker =
        (update, run) -> {
          FlatVector momentum = run.vector(update.sender().toString());
          momentum.scale(0.5);
          momentum.axpy(1, update.values());
          run.apply(List.of(update), momentum);
          run.answer(update.sender());
        };
    try (ServerRig first = rig(100, perWorker).start(1);
        ServerRig next = rig(100, perWorker)) {
      first.give(first.push(0, 2, 4));
      next.server.restore(first.server.state());
      next.generation = 2;
      next.start(0).pull(0, 3);
      next.give(next.push(0, 4, 1));
      assertThat(next.parameters()).containsOnly(-4 - (0.5 * 4 + 1));
      assertThat(requireNonNull(first.server.state().vectors().get("mailbox-worker-0")).get(0))
          .isEqualTo(4);
    }
  }

  @Test
  void aMistakeShouldBeNamed() {
    mistake(run -> run.answer(PeerId.worker(0)), "apply its update first");
    mistake(run -> run.apply(run.waiting().getFirst(), Double.NaN), "the weight NaN");
    mistake(
        run -> {
          Mailbox.Arrival update = run.waiting().getFirst();
          run.apply(update, 1);
          run.apply(update, 1);
        },
        "that was applied, refused or withdrawn before");
    mistake(_ -> {}, "the run would wait for ever");
  }

  private static void mistake(Consumer<Mailbox.Context> inDrain, String message) {
    Mailbox wrong =
        new Mailbox() {
          @Override
          public void receive(Arrival update, Context run) {}

          @Override
          public void drain(Context run) {
            inDrain.accept(run);
          }
        };
    try (ServerRig rig = rig(100, wrong).start(1)) {
      assertThatThrownBy(() -> rig.give(rig.push(0, 2, 1))).hasMessageContaining(message);
    }
  }
}
