package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.PushReturn;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.encoding.EncodingServer;
import org.estafette.algorithm.server.encoding.EncodingWorker;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultPlan;
import org.estafette.history.AssignedSteps;
import org.estafette.history.History;
import org.estafette.history.HistoryChecker;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.testing.LargestElement;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Error feedback over a bad network: everything that the workers computed is in the server's
 * parameters or in their error buffers, exactly once.
 */
class EncodedPushesSimTest {
  private static final int LENGTH = 16;
  private static final int WORKERS = 3;
  private static final double CALM = 100;

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, LENGTH);
  private LargestElement codec = new LargestElement();
  private final List<PushEncoder> encoders = new ArrayList<>();
  private final Map<Refusal, Integer> refused = new EnumMap<>(Refusal.class);

  /** Σ Δ of all rounds. */
  private final Float32Vector computed = Float32Vector.allocate(LENGTH);

  /** Rounds with an arbitrary Δ, determined by the position in the data. */
  private final class Rounds extends StatelessTrainer {
    private long key;

    Rounds() {
      super(LENGTH);
    }

    @Override
    public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
      key = CounterRandom.key(1, order.shard(), order.shardStep());
      return new TrainedRound(order.steps(), order.steps(), 1, 1, 1);
    }

    @Override
    public void pseudoGradient(FlatVector into) {
      for (int i = 0; i < LENGTH; i++) {
        into.set(i, CounterRandom.gaussian(key, i));
      }
      computed.axpy(1, into);
    }
  }

  private Server server() {
    ServerPlan plan =
        new ServerPlan(
            1,
            1,
            new StalenessPolicy.Threshold(2, new StalenessPolicy.Constant()),
            0,
            new LocalSteps.Fixed(2),
            GraceWindow.NONE,
            new ShardChoice.Proportional(),
            new long[] {1, 1},
            1000,
            ServerPlan.ScheduleScope.RUN,
            1);
    return new ParameterServer(
        plan,
        Float32Vector.allocate(LENGTH),
        new LinearOuter(new Rules.Sgd(1), LENGTH, Precision.FLOAT32));
  }

  private SimulatedWorkerParts<ServerWorker> worker(int slot, int incarnation) {
    PushEncoder encoder = codec.encoder(LENGTH);
    encoders.add(encoder);
    return new SimulatedWorkerParts<>(
        new EncodingWorker(
            new LocalSgdWorker(1, 3, Double.NaN), encoder, 1, null, EncodingWorker.Room.OVERLAP),
        new Rounds(),
        StepTime.constant(0.1 + 0.15 * slot));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void nothingShouldBeLostOrCountedTwiceWhenAnswersAreEncodedToo(long seed) {
    codec = new LargestElement(true);
    nothingShouldBeLostOrCountedTwice(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void nothingShouldBeLostOrCountedTwice(long seed) {
    double always = 1e6;
    FaultPlan faults =
        new FaultPlan(
            seed,
            List.of(
                new FaultPlan.Timed(0, new Fault.Lose(0.1, always)),
                new FaultPlan.Timed(0, new Fault.Duplicate(0.2, always)),
                new FaultPlan.Timed(0, new Fault.Reorder(0.2, 1, always))));
    History history = new History(true, new AssignedSteps(false, 1));
    SimulationPlan plan = SimulationPlan.of(WORKERS, new Link(0.02, 0.001)).faulty(faults);
    Server server =
        codec.encodesAnswers()
            ? new EncodingServer(server(), e -> Optional.of(codec.answerEncoder(LENGTH)))
            : server();
    try (ServerSimulator simulator =
        new ServerSimulator(
            plan,
            new SimulatedServerParts(server, new FifoQueue(QueueOptions.of(8, 1))),
            this::worker,
            pool::lease,
            (at, who, d) -> {
              if (who.isServer() && d instanceof Decision.Refused r) {
                refused.merge(r.reason(), 1, Integer::sum);
              }
            },
            history,
            FaultEvent.Listener.NONE)) {
      simulator.start();
      simulator.run(1e5, server::finished);
      simulator.run(simulator.now() + CALM, () -> false);
      assertThat(server.finished()).isTrue();
      assertThat(HistoryChecker.check(history, true, List.of())).isEmpty();
      Float32Vector found = Float32Vector.allocate(LENGTH);
      found.axpy(-1, server.parameters());
      encoders.forEach(e -> found.axpy(1, e.memory().firstEntry().getValue()));
      for (int i = 0; i < LENGTH; i++) {
        assertThat(found.get(i)).isCloseTo(computed.get(i), within(1e-3));
      }
    }
    assertThat(refused).containsKeys(Refusal.TOO_STALE, Refusal.DUPLICATE);
    assertThat(codec.outcomes).contains(PushReturn.REFUSED);
    assertThat(pool.outstanding()).isZero();
  }
}
