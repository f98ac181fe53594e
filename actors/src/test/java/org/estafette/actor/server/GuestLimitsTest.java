package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.cluster.NodeActorSystem;
import org.estafette.actor.protocol.ModelPurpose;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.server.PlayedRun.Worker;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.training.monitor.ScriptData;
import org.estafette.training.process.LoopAnswer;
import org.estafette.training.process.ScriptLoop;
import org.estafette.training.process.ScriptLoop.Kind;
import org.estafette.training.record.summary.Verdict;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guest can leave a run, but can neither end it nor take another node's place. */
@Timeout(120)
final class GuestLimitsTest {
  private static ActorSystem<Void> system;

  @TempDir Path dir;
  private PlayedRun run;
  private long question;

  @BeforeAll
  static void start() {
    system = PlayedRun.newSystem();
  }

  @AfterAll
  static void end() {
    NodeActorSystem.end(system);
  }

  @AfterEach
  void closeRun() {
    run.close();
  }

  private void ofScripts(String... settings) throws IOException {
    run = PlayedRun.ofScripts(system, dir, settings);
  }

  private static ScriptLoop loop(Kind kind, int number, long steps, long batches) {
    ScriptData data = new ScriptData(batches, 1, 1, List.of(), List.of(), List.of(), Map.of());
    return new ScriptLoop(kind, number, -1, steps, 0, 0, 1, data);
  }

  private static ScriptLoop epoch(int number) {
    return loop(Kind.EPOCH, number, 4, 4);
  }

  private void tells(Worker worker, ScriptLoop loop) {
    run.tell(new ServerMessage.LoopBegun(worker.slot, worker.incarnation, ++question, loop));
  }

  private LoopAnswer begins(Worker worker, ScriptLoop loop) {
    tells(worker, loop);
    return worker.next(WorkerMessage.LoopNoted.class).answer();
  }

  private void trains(Worker worker, int steps) {
    worker.pull();
    for (int done = 0; done < steps; ) {
      done += worker.push(1);
    }
  }

  private void isOutOfData(Worker worker, boolean stops) {
    run.tell(new ServerMessage.OutOfData(worker.slot, worker.incarnation, 1, stops));
  }

  /** Plays scripts without validation data, until each has got the run's model. */
  private void getModel(Worker... workers) {
    List<Worker> waiting = new ArrayList<>(List.of(workers));
    await()
        .atMost(PlayedRun.PATIENCE)
        .until(() -> {
          waiting.removeIf(this::hasModel);
          return waiting.isEmpty();
        });
  }

  private boolean hasModel(Worker worker) {
    worker
        .take(WorkerMessage.EvaluateCopy.class)
        .ifPresent(m -> measures(worker, m.id(), false, 0));
    Optional<GlobalModel> model = worker.take(GlobalModel.class);
    if (model.isEmpty()) {
      return false;
    }
    long id = model.get().header().version();
    if (model.get().answers() == ModelPurpose.EVALUATE.code()) {
      measures(worker, id, false, 0);
      return false;
    }
    run.tell(new ServerMessage.ModelReceived(id, worker.slot));
    return true;
  }

  private void measures(Worker worker, long id, boolean hasData, double loss) {
    run.tell(
        new ServerMessage.Evaluated(
            worker.slot, worker.incarnation, id, hasData, loss, Double.NaN, "", null));
  }

  private List<Verdict.Finding> findingsOfFinishedRun() throws Exception {
    assertThat(run.result.get(30, TimeUnit.SECONDS).reason()).isEqualTo(RunEnd.FINISHED.reason());
    return run.monitor.scripts().findings();
  }

  @Test
  void onlyAScriptOfTheOwnerShouldStopTheRunAndTheVerdictShouldSaySo() throws Exception {
    ofScripts();
    Worker own = run.member("own");
    Worker guest = run.guest("guest");
    begins(own, loop(Kind.WHOLE, 0, 1000, 1000));
    trains(own, 1);

    isOutOfData(guest, true);
    assertThat(run.goesOn()).isTrue();

    guest.leave();
    isOutOfData(own, true);
    getModel(own);
    own.next(WorkerMessage.RunOver.class);
    own.leave();
    assertThat(findingsOfFinishedRun())
        .singleElement()
        .satisfies(f -> assertThat(f.text()).contains("worker-0", "has ended the run with stop()"));
  }

  @Test
  void theOnlyWorkerShouldNotStopTheRunIfItIsAGuest() throws IOException {
    ofScripts();
    Worker guest = run.guest("guest");
    begins(guest, loop(Kind.WHOLE, 0, 1000, 1000));
    isOutOfData(guest, true);
    guest.leave();
    assertThat(run.goesOn()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGuestShouldBeginALaterLoopOnlyAfterTheLeadingScript(boolean onlyGuests) throws IOException {
    ofScripts();
    Worker leader = onlyGuests ? run.guest("first") : run.member("own");
    Worker guest = run.guest("guest");
    begins(leader, epoch(0));

    tells(guest, epoch(1));
    assertThat(guest.hasHeard(WorkerMessage.LoopNoted.class)).isFalse();
    assertThat(begins(leader, epoch(0)).past()).isFalse();

    isOutOfData(guest, false);
    trains(leader, 4);
    getModel(leader, guest);
    assertThat(begins(leader, epoch(1)).skipped()).isZero();
    assertThat(guest.next(WorkerMessage.LoopNoted.class).answer().start()).isEqualTo(4);
  }

  @Test
  void theLeadingGuestShouldNotEndALoopThatAnotherIsIn() throws IOException {
    ofScripts();
    Worker first = run.guest("first");
    Worker second = run.guest("second");
    begins(first, epoch(0));
    tells(first, epoch(1));
    assertThat(begins(second, epoch(0)).past()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 1, 1_000_000})
  void aGuestShouldNotChangeTheLengthOfALoopWhetherItComesFirstOrLast(long claimed)
      throws IOException {
    ofScripts();
    Worker own = run.member("own");
    Worker guest = run.guest("guest");
    ScriptLoop other = loop(claimed < 0 ? Kind.ENDLESS : Kind.WHOLE, 0, claimed, 4);
    begins(guest, other);
    assertThat(begins(own, loop(Kind.WHOLE, 0, 4, 4)).end()).isEqualTo(4);
    assertThat(begins(guest, other).end()).isEqualTo(4);

    trains(own, 4);
    getModel(own, guest);
    assertThat(run.monitor.now().localSteps()).isEqualTo(4);
  }

  @Test
  void aGuestWithOtherDataShouldBeRefusedInPlaceOfTheOwnersScriptThatComesLater()
      throws IOException {
    ofScripts();
    Worker own = run.member("own");
    Worker guest = run.guest("guest");
    begins(guest, loop(Kind.EPOCH, 0, 9, 9));
    assertThat(begins(own, epoch(0)).accepts()).isTrue();
    assertThat(guest.next(WorkerMessage.RunOver.class).reason()).contains("has 9 steps");
  }

  /** Has a script of the owner and one of a guest come to the code after their only loop. */
  private List<Worker> afterLoop(String... settings) throws IOException {
    ofScripts(settings);
    Worker own = run.member("own");
    Worker guest = run.guest("guest");
    begins(own, epoch(0));
    trains(own, 4);
    getModel(own, guest);
    return List.of(own, guest);
  }

  @Test
  void aGuestsFailureAfterItsLoopShouldNotFailTheRun() throws Exception {
    List<Worker> both = afterLoop();
    Worker guest = both.getLast();
    run.tell(
        new ServerMessage.Deregister(
            guest.slot, guest.incarnation, "no disk", ServerMessage.ProcessEnd.GIVEN_UP));
    both.getFirst().leave();
    assertThat(findingsOfFinishedRun())
        .extracting(Verdict.Finding::kind)
        .containsExactly("worker-failed");
  }

  @Test
  void aGuestThatComesAndGoesShouldNotUndoTheEndOfTheOwnersScript() throws Exception {
    List<Worker> both = afterLoop();
    both.getFirst().leave();
    Worker late = run.guest("late");
    run.tell(new ServerMessage.Deregister(late.slot, late.incarnation, "its link is lost"));
    tells(both.getLast(), epoch(1));
    assertThat(both.getLast().next(WorkerMessage.LoopNoted.class).answer().refusal())
        .contains("after the run's own script has ended");
    run.tell(new ServerMessage.Deregister(1, 1, "refused", ServerMessage.ProcessEnd.REFUSED));
    findingsOfFinishedRun();
  }

  @Test
  void guestsAloneShouldTrainAllEpochsEvenIfTheFirstEndsAfterOne() throws Exception {
    ofScripts();
    Worker first = run.guest("first");
    Worker second = run.guest("second");
    begins(first, epoch(0));
    trains(first, 4);
    getModel(first, second);
    tells(second, epoch(1));
    first.leave();

    assertThat(second.next(WorkerMessage.LoopNoted.class).answer().end()).isEqualTo(8);
    trains(second.register(), 4);
    getModel(second);
    second.leave();
    assertThat(findingsOfFinishedRun()).isEmpty();
    assertThat(run.monitor.now().localSteps()).isEqualTo(8);
  }

  @Tag("nightly")
  @Test
  void aGuestWhoseScriptNeverEndsShouldBeDismissed() throws Exception {
    List<Worker> both = afterLoop("workers.timeout", "100ms");
    both.getFirst().leave();
    assertThat(both.getLast().next(WorkerMessage.RunOver.class).reason()).contains("too long");
    findingsOfFinishedRun();
  }

  @Tag("nightly")
  @Test
  void aGuestThatNeverPushesItsSynchronousRoundShouldBeDismissed() throws IOException {
    run =
        PlayedRun.builtIn(
            system, dir, "strategy", "sync", "workers.count", "2", "workers.timeout", "50ms");
    Worker own = run.member("own");
    Worker guest = run.guest("guest");
    own.pull();
    guest.pull();
    await()
        .atMost(PlayedRun.PATIENCE)
        .until(() -> {
          own.push(32);
          return guest.take(WorkerMessage.RunOver.class).isPresent();
        });
  }

  @Test
  void aGuestsTokensShouldNotUseUpTheRun() throws IOException {
    ofScripts("tokens", "100000");
    Worker own = run.member("own");
    Worker guest = run.guest("guest");
    guest.pull();
    guest.push(1_000_000);
    assertThat(run.goesOn()).isTrue();

    trains(own, 1);
    guest.leave();
    Worker other = run.guest("other");
    long before = run.monitor.now().tokens();
    other.pull();
    int steps = other.push(1_000_000);
    assertThat(run.goesOn()).isTrue();
    assertThat(run.monitor.now().tokens()).isEqualTo(before + 64L * steps);
  }

  @Test
  void aGuestsReportShouldNotHaveMoreStepsThanARoundWithoutAServer() throws IOException {
    run = PlayedRun.builtIn(system, dir, "strategy", "relay", "workers.count", "2");
    run.member("own");
    Worker guest = run.guest("guest");
    RoundReceipt receipt = new RoundReceipt(0, 0, 0, Map.of(), new byte[0], null, 1, false);
    run.tell(
        new ServerMessage.Mixed(guest.slot, 1, 1, 1_000_000, 32, 1, 2, 0, 0, 1, 1, 0, 0, receipt));
    assertThat(run.goesOn()).isTrue();
    assertThat(run.monitor.now().localSteps()).isZero();
  }

  @Test
  void anotherNodeShouldMeasureAgainWhenAGuestsValidationHasDiverged() throws IOException {
    ofScripts("tokens", "1000", "evaluation.every", "0.001");
    Worker first = run.guest("first");
    Worker second = run.guest("second");
    trains(first, 1);
    measures(first, asked(first), true, Double.NaN);
    measures(second, asked(second), true, 0.5);
    await().atMost(PlayedRun.PATIENCE).until(() -> run.monitor.lossWatch().trend().isPresent());
    assertThat(run.monitor.lossWatch().isDiverging()).isFalse();
  }

  @Test
  void theOwnersScriptShouldValidateInPlaceOfAGuest() throws IOException {
    ofScripts("tokens", "1000", "evaluation.every", "0.001");
    Worker guest = run.guest("guest");
    Worker own = run.member("own");
    trains(own, 1);
    for (int i = 0; i < 2; i++) {
      measures(own, asked(own), true, 0.5);
      own.push(1);
    }
    assertThat(guest.hasHeard(GlobalModel.class)).isFalse();
  }

  /** The id of the next request to validate. */
  private static long asked(Worker worker) {
    return await()
        .atMost(PlayedRun.PATIENCE)
        .until(
            () ->
                worker
                    .take(WorkerMessage.EvaluateCopy.class)
                    .map(WorkerMessage.EvaluateCopy::id)
                    .or(() -> worker.take(GlobalModel.class).map(m -> m.header().version())),
            Optional::isPresent)
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGuestShouldGetTheKeyOfAnotherNodeOnlyWhenThatIsGone(boolean ofGuest) throws IOException {
    run = PlayedRun.builtIn(system, dir);
    Worker holder = ofGuest ? run.guest("attic") : run.member("attic");
    Worker twin = run.new Worker("attic", true, -1);
    twin.asksToRegister();
    assertThat(twin.hasHeard(WorkerMessage.Registered.class)).isFalse();
    assertThat(holder.hasHeard(WorkerMessage.Replaced.class)).isFalse();

    holder.leave();
    assertThat(twin.register().slot).isEqualTo(holder.slot);
  }

  @Test
  void aMemberThatHasBecomeAGuestShouldReplaceItselfAtOnce() throws IOException {
    run = PlayedRun.builtIn(system, dir);
    Worker member = run.new Worker("attic", false, -7).register();
    assertThat(run.new Worker("attic", true, -7).register().slot).isEqualTo(member.slot);
    member.next(WorkerMessage.Replaced.class);
  }

  @Test
  void aGuestThatHasLeftShouldHearWhenItsSlotGoesToAnother() throws IOException {
    run = PlayedRun.builtIn(system, dir);
    Worker guest = run.guest("attic");
    guest.leave();
    run.member("attic");
    guest.next(WorkerMessage.Replaced.class);
  }
}
