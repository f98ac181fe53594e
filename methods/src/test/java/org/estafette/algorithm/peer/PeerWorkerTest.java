package org.estafette.algorithm.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.View;
import org.estafette.algorithm.mailbox.Mailbox.Arrival;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.testing.PooledEffects;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The inner worker of a chain of three, driven step by step. */
class PeerWorkerTest {
  private static final GraphView CHAIN =
      GraphView.relay(RelayTree.of(Topologies.named("chain", 3, TopologyOptions.defaults()), 0));

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT64, 2);
  private final PooledEffects effects = new PooledEffects(pool);
  private final List<PeerWorker> workers = new ArrayList<>();

  @AfterEach
  void noLeaseShouldBeLeft() {
    effects.close();
    workers.forEach(PeerWorker::close);
    assertThat(pool.outstanding()).as("leases that were not released").isZero();
  }

  private PeerWorker worker(PeerPlan plan) {
    PeerWorker w =
        PeerWorker.starting(
            plan, CHAIN, new RelaySgd(Fill.HOLD, 2, Precision.FLOAT64), Float64Vector.zeros(2));
    workers.add(w);
    return w;
  }

  private PeerWorker started(PeerPlan plan) {
    PeerWorker w = worker(plan);
    w.on(new Event.Started(view(1, 0, 1, 2), 0), effects);
    return w;
  }

  private static View view(long generation, Integer... slots) {
    TreeSet<PeerId> live = new TreeSet<>();
    List.of(slots).forEach(s -> live.add(PeerId.worker(s)));
    return new View(PeerId.worker(1), 1, generation, live);
  }

  private void train(PeerWorker w, double delta) {
    Lease lease = pool.lease();
    lease.vector().fill(delta);
    w.on(
        new Event.RoundTrained(
            w.round() + 1, new TrainedRound(1, 1, 0, 0, 0.1), 1, lease, false, 1),
        effects);
  }

  private NeighbourModel model(
      int slot, int incarnation, long generation, long round, double value) {
    Lease lease = pool.lease();
    lease.vector().fill(value);
    return new NeighbourModel(
        new Header(1, PeerId.worker(slot), incarnation, round, generation, round, round),
        ExchangeTag.MODEL,
        lease);
  }

  private void receive(PeerWorker w, NeighbourModel message) {
    w.on(new Event.Received(message, 1), effects);
  }

  private Refusal lastRefusal() {
    return effects.decisions(Decision.Refused.class).getLast().reason();
  }

  private PeerWorker withMailbox(BiConsumer<Arrival, PeerMailbox.Peers> onArrival) {
    PeerMailbox mailbox =
        new PeerMailbox() {
          @Override
          public void receive(Arrival update, Peers run) {
            onArrival.accept(update, run);
          }

          @Override
          public void passOn(Peers run) {}
        };
    PeerWorker w =
        PeerWorker.starting(PeerPlan.of(1, 4, 10), CHAIN, mailbox, Float64Vector.zeros(2));
    workers.add(w);
    w.on(new Event.Started(view(1, 0, 1, 2), 0), effects);
    return w;
  }

  @Test
  void aMailboxShouldGetEachUpdateInItsRoundOrAsStale() {
    List<String> seen = new ArrayList<>();
    PeerWorker w =
        withMailbox((update, run) -> {
          seen.add(
              update.sender() + " base " + update.baseVersion() + " stale " + update.staleness());
          run.apply(update, 1);
          if (update.sender().equals(run.self())) {
            run.answer(run.self());
          }
        });
    receive(w, model(0, 1, 1, 2, 100));
    receive(w, model(0, 1, 1, 1, 10));
    assertThat(seen).isEmpty();
    train(w, 1);
    receive(w, model(2, 1, 1, 1, 1000));
    train(w, 1);
    assertThat(seen)
        .containsExactly(
            "worker-1 base 0 stale 0",
            "worker-0 base 0 stale 0",
            "worker-2 base 0 stale 1",
            "worker-1 base 1 stale 0",
            "worker-0 base 1 stale 0");
    assertThat(w.parameters().get(0)).isEqualTo(-1112);
  }

  @Test
  void aRoundThatItsMailboxNeverEndsShouldKeepTheOwnStepsAndRefuseTheRest() {
    PeerWorker w = withMailbox((_, _) -> {});
    train(w, 1);
    receive(w, model(0, 1, 1, 1, 10));
    assertThat(w.round()).isZero();
    receive(w, model(2, 1, 1, 1, 10));
    assertThat(w.round()).isEqualTo(1);
    assertThat(w.parameters().get(0)).isEqualTo(-1);
    assertThat(effects.decisions(Decision.Refused.class)).hasSize(2);
  }

  @Test
  void aMailboxShouldNeitherLoseItsWorkersStepsNorPassOnOutOfTurn() {
    assertThatThrownBy(() -> train(withMailbox((_, run) -> run.answer(run.self())), 1))
        .hasMessageContaining("after applying its update");
    assertThatThrownBy(() -> train(withMailbox((own, run) -> run.refuse(own, Refusal.BACKLOG)), 1))
        .hasMessageContaining("refuses its own");
    assertThatThrownBy(() ->
            train(withMailbox((_, run) -> run.pass(run.neighbours().to(), run.model(), 1)), 1))
        .hasMessageContaining("expected a call in passOn");
  }

  @Test
  void shouldAverageWhenEachNeighboursMessageHasArrived() {
    PeerWorker w = started(PeerPlan.of(1, 4, 10));
    train(w, -3);
    receive(w, model(0, 1, 1, 1, 6));
    assertThat(w.round()).isZero();
    receive(w, model(2, 1, 1, 1, 9));
    assertThat(w.round()).isEqualTo(1);
    assertThat(w.parameters().get(0)).isEqualTo(6);
    Decision.Mixed mixed = effects.decisions(Decision.Mixed.class).getLast();
    assertThat(mixed.fresh()).isEqualTo(2);
    assertThat(mixed.held()).isZero();
    assertThat(mixed.mass()).isEqualTo(3);
    assertThat(mixed.spread()).isEqualTo(Math.sqrt((2 * 9 + 2 * 36) / 2.0));
    assertThat(effects.trained).containsExactly(1L, 2L);
  }

  @Test
  void aChangeOfPaceShouldLengthenTheNextRound() {
    PeerWorker w = started(PeerPlan.of(1, 4, 10));
    w.pace(new RoundPace(1, 2, 1), 0);
    for (int round = 1; round <= 2; round++) {
      train(w, -3);
      receive(w, model(0, 1, 1, round, 0));
      receive(w, model(2, 1, 1, round, 0));
    }
    assertThat(w.parameters().get(0)).as("(3/3 + 2·3)/3").isEqualTo(7 / 3.0);
  }

  @Test
  void shouldCountMessagesForRoundsThatItNeverRuns() {
    PeerWorker w = started(PeerPlan.of(1, 1, 1));
    receive(w, model(0, 1, 1, 1, 0));
    receive(w, model(0, 1, 1, 2, 0));
    train(w, 0);
    receive(w, model(2, 1, 1, 1, 0));
    assertThat(w.finished()).isTrue();
    assertThat(effects.decisions(Decision.Refused.class)).hasSize(1);
    assertThat(lastRefusal()).isEqualTo(Refusal.RUN_OVER);
  }

  @Test
  void shouldCountQueuedMessagesWhenTheOthersContinueWithoutIt() {
    PeerWorker w = started(PeerPlan.of(1, 1, 10));
    receive(w, model(0, 1, 1, 1, 0));
    w.on(new Event.PeersChanged(view(2, 0, 2), 1), effects);
    assertThat(effects.decisions(Decision.Refused.class)).hasSize(1);
    assertThat(lastRefusal()).isEqualTo(Refusal.OLD_EPOCH);
  }

  @Test
  void shouldNotUseTheFirstMessageOfANewIncarnationInALaterRound() {
    PeerWorker w = overlapped(PeerPlan.of(1, 1, 10).withTimeout(5));
    w.on(new Event.Started(view(1, 0, 1, 2), 0), effects);
    for (int round = 0; round < 3; round++) {
      train(w, 0);
      w.on(new Event.TimerFired("neighbours", 6), effects);
    }
    assertThat(w.round()).isEqualTo(3);
    receive(w, model(0, 1, 1, 1, 70));
    assertThat(lastRefusal()).isEqualTo(Refusal.ROUND_OVER);
    train(w, 0);
    w.on(new Event.TimerFired("neighbours", 9), effects);
    assertThat(w.parameters().get(0)).as("no message of this round had arrived").isEqualTo(7);
  }

  private PeerWorker overlapped(PeerPlan plan) {
    Float64Vector x = Float64Vector.zeros(2);
    x.fill(7);
    PeerWorker w =
        PeerWorker.starting(
            plan,
            GraphView.gossip(
                Topologies.named("chain", 3, TopologyOptions.defaults()),
                MixingMatrix::metropolisHastings),
            new DpSgd(2, Precision.FLOAT64, true),
            x);
    workers.add(w);
    return w;
  }

  @Test
  void shouldQueueAMessageForTheNextRound() {
    PeerWorker w = started(PeerPlan.of(1, 1, 10));
    receive(w, model(0, 1, 1, 1, 0));
    receive(w, model(0, 1, 1, 2, 0));
    train(w, 0);
    receive(w, model(2, 1, 1, 1, 0));
    assertThat(w.round()).isEqualTo(1);
    train(w, 0);
    receive(w, model(2, 1, 1, 2, 0));
    assertThat(w.round()).isEqualTo(2);
  }

  @Test
  void shouldContinueAfterATimeoutAndAcceptALateMessage() {
    PeerWorker w = started(PeerPlan.of(1, 1, 10).withTimeout(5));
    train(w, 0);
    receive(w, model(0, 1, 1, 1, 3));
    assertThat(effects.timers).containsKey("neighbours");
    w.on(new Event.TimerFired("neighbours", 6), effects);
    assertThat(w.round()).isEqualTo(1);
    assertThat(w.parameters().get(0)).as("filled with its own half step").isEqualTo(1);
    assertThat(effects.decisions(Decision.Mixed.class).getLast().held()).isEqualTo(1);
    receive(w, model(2, 1, 1, 1, 30));
    train(w, 0);
    receive(w, model(0, 1, 1, 2, 3));
    w.on(new Event.TimerFired("neighbours", 12), effects);
    assertThat(w.parameters().get(0)).as("the late message is held").isEqualTo((1 + 3 + 30) / 3.0);
    receive(w, model(2, 1, 1, 1, 30));
    assertThat(lastRefusal()).isEqualTo(Refusal.DUPLICATE);
  }

  @Test
  void shouldRefuseInvalidMessagesAndChangeNothing() {
    PeerWorker w = started(PeerPlan.of(1, 1, 10));
    train(w, 0);
    NeighbourModel wrongRun = model(0, 1, 1, 1, 1);
    receive(
        w,
        new NeighbourModel(
            new Header(9, PeerId.worker(0), 1, 1, 1, 1, 1),
            ExchangeTag.MODEL,
            wrongRun.parameters()));
    assertThat(lastRefusal()).isEqualTo(Refusal.WRONG_RUN);
    receive(w, model(7, 1, 1, 1, 1));
    assertThat(lastRefusal()).isEqualTo(Refusal.NOT_A_NEIGHBOUR);
    receive(w, model(0, 1, 0, 1, 1));
    assertThat(lastRefusal()).isEqualTo(Refusal.OLD_EPOCH);
    receive(w, model(0, 1, 1, 1, Double.NaN));
    assertThat(lastRefusal()).isEqualTo(Refusal.NOT_FINITE);
    receive(
        w,
        new NeighbourModel(
            new Header(1, PeerId.worker(0), 1, 1, 1, 1, 1),
            ExchangeTag.MODEL,
            Lease.unpooled(Float64Vector.zeros(3))));
    assertThat(lastRefusal()).isEqualTo(Refusal.WRONG_SHAPE);
    receive(w, model(0, 2, 1, 1, 4));
    receive(w, model(0, 2, 1, 1, 5));
    assertThat(lastRefusal()).isEqualTo(Refusal.DUPLICATE);
    receive(w, model(0, 1, 1, 2, 1));
    assertThat(lastRefusal()).isEqualTo(Refusal.OLD_INCARNATION);
    Lease share = pool.lease();
    w.on(
        new Event.Received(
            new NeighbourShare(
                new Header(1, PeerId.worker(2), 1, 1, 1, 1, 1), ExchangeTag.MODEL, share),
            1),
        effects);
    assertThat(lastRefusal()).isEqualTo(Refusal.WRONG_SHAPE);
    receive(w, model(2, 1, 1, 1, 2));
    assertThat(w.parameters().get(0)).isEqualTo((4 + 2) / 3.0);
  }

  @Test
  void shouldQueueAMessageOfALaterGenerationUntilThatGenerationBegins() {
    PeerWorker w = started(PeerPlan.of(1, 1, 10));
    train(w, 0);
    receive(w, model(0, 1, 2, 1, 8));
    receive(w, model(0, 1, 1, 1, 5));
    w.on(new Event.PeersChanged(view(2, 0, 1), 2), effects);
    assertThat(lastRefusal()).as("queued for the old graph").isEqualTo(Refusal.OLD_EPOCH);
    assertThat(w.round()).as("exchanged again, without the departed worker").isEqualTo(1);
    assertThat(w.parameters().get(0)).isEqualTo(4);
    assertThat(effects.decisions(Decision.Rewired.class).getLast().neighbours())
        .containsExactly(PeerId.worker(0));
  }

  @Test
  void shouldAnswerRequestsForParameters() {
    PeerWorker w = started(PeerPlan.of(1, 1, 10));
    w.on(
        new Event.Received(new Pull(new Header(1, PeerId.worker(5), 1, 1, 1, 0, 0), Double.NaN), 1),
        effects);
    PooledEffects.Sent sent = effects.lastTo(5);
    assertThat(((NeighbourModel) sent.message()).tag().isAnswer()).isTrue();
  }

  @Test
  void shouldStopWhenTheOthersContinueWithoutItAndAskForParametersWhenItIsBack() {
    PeerWorker w = started(PeerPlan.of(1, 1, 10));
    w.on(new Event.PeersChanged(view(2, 0, 2), 2), effects);
    train(w, 1);
    assertThat(effects.trained).hasSize(1);
    w.on(new Event.PeersChanged(view(3, 0, 1, 2), 3), effects);
    assertThat(effects.lastTo(0).message()).isInstanceOf(Pull.class);
    w.on(new Event.TimerFired("parameters", 4), effects);
    assertThat(effects.lastTo(2).message()).isInstanceOf(Pull.class);
    Lease x = pool.lease();
    x.vector().fill(2.5);
    w.on(
        new Event.Received(
            new NeighbourModel(
                new Header(1, PeerId.worker(2), 1, 77, 3, 4, 6), ExchangeTag.PARAMETERS, x),
            5),
        effects);
    assertThat(w.round()).isEqualTo(6);
    assertThat(w.parameters().get(1)).isEqualTo(2.5);
    assertThat(effects.trained).containsExactly(1L, 7L);
  }
}
