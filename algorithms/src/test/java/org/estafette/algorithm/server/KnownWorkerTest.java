package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.function.Consumer;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.server.Activity.Gone;
import org.estafette.algorithm.server.Activity.Training;
import org.estafette.algorithm.server.Activity.Unanswered;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.server.Activity.Waiting;
import org.estafette.algorithm.train.TrainOrder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The transitions of the diagram in {@code docs/architecture.md}. */
class KnownWorkerTest {
  private static final Round ROUND = new Round(4, 1, 0, 0, 1, 0.1, 0, 0, false, false, null);
  private static final TrainOrder NEXT = new TrainOrder(2, 0, 4, 4, 1);

  private final KnownWorkers workers =
      Policies.asynchronous(TwoWorkers.plan(1000, true), null).workers();

  private KnownWorker training(int slot) {
    KnownWorker worker = workers.add(PeerId.worker(slot));
    worker.join();
    worker.begin(ROUND);
    return worker;
  }

  private static Consumer<KnownWorker> transition(String name) {
    return switch (name) {
      case "join" -> KnownWorker::join;
      case "begin" -> worker -> worker.begin(ROUND);
      case "completeRound" -> KnownWorker::completeRound;
      case "dropRounds" -> KnownWorker::dropRounds;
      case "voidRound" -> worker -> worker.voidRound(Voided.OVERTAKEN);
      case "startWaiting" -> KnownWorker::startWaiting;
      case "stopWaiting" -> KnownWorker::stopWaiting;
      case "leave" -> KnownWorker::leave;
      default -> throw new IllegalArgumentException(name);
    };
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # from:        Gone        Unanswered  Training    Voided    Waiting
          join,          Unanswered  Unanswered  Training    Voided    Waiting
          begin,         -           Training    -           Training  Training
          completeRound, Gone        Unanswered  Unanswered  Voided    Waiting
          dropRounds,    Gone        Unanswered  Unanswered  Voided    Waiting
          voidRound,     -           -           Voided      -         -
          startWaiting,  -           Waiting     -           Waiting   Waiting
          stopWaiting,   Gone        Unanswered  Training    Voided    Unanswered
          leave,         Gone        Gone        -           Gone      Gone
          """)
  void eachTransitionShouldLeadToItsStateOrBeRefused(String name, String row) {
    Activity[] from = {
      new Gone(null),
      new Unanswered(null),
      new Training(null, null),
      Voided.OVERTAKEN,
      new Waiting(null)
    };
    String[] to = row.split(" +", -1);
    KnownWorker worker = training(0);
    for (int i = 0; i < from.length; i++) {
      worker.restore(from[i], ROUND);
      if (to[i].equals("-")) {
        assertThatIllegalStateException().isThrownBy(() -> transition(name).accept(worker));
        assertThat(worker.activity()).isEqualTo(from[i]);
      } else {
        transition(name).accept(worker);
        assertThat(worker.activity().getClass().getSimpleName())
            .as("from %s", from[i])
            .isEqualTo(to[i]);
      }
      assertThat(workers.active.count()).isEqualTo(worker.live() ? 1 : 0);
    }
  }

  @ParameterizedTest
  @EnumSource(Voided.class)
  void aRoundShouldStayVoidUntilTheNextBegins(Voided why) {
    KnownWorker worker = training(0);
    worker.voidRound(why);
    worker.startWaiting();
    worker.leave();
    worker.join();
    assertThat(worker.activity()).isEqualTo(why);
    worker.begin(ROUND);
    assertThat(worker.activity().voided()).isNull();
  }

  @Test
  void anOverlappedRoundShouldOutlastAPushAndUseUpItsNumberIfItIsDropped() {
    KnownWorker worker = training(0);
    worker.prefetch(NEXT);
    worker.completeRound();
    assertThat(worker.activity()).isEqualTo(new Unanswered(NEXT));
    assertThatIllegalStateException().isThrownBy(worker::startWaiting);
    worker.dropRounds();
    worker.begin(ROUND);
    assertThat(worker.roundNumber()).isEqualTo(3);
  }

  @Test
  void aRaceShouldEndForBothWorkersAtOnce() {
    KnownWorker late = training(0);
    KnownWorker backup = training(1);
    late.prefetch(NEXT);
    backup.backUp(late);
    assertThat(late.rival()).isSameAs(backup);
    assertThat(backup.rival()).isSameAs(late);
    assertThat(workers.all()).filteredOn(KnownWorker::isBackup).containsExactly(backup);
    assertThatIllegalStateException().isThrownBy(late::completeRound);
    backup.voidRound(Voided.OVERTAKEN);
    assertThat(late.activity()).isEqualTo(new Training(NEXT, null));
  }
}
