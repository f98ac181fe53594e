package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.PushReturn;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.server.ForwardingWorker;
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
import org.estafette.history.HistoryEvent;
import org.estafette.history.PushId;
import org.estafette.history.VectorDigest;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Error feedback while servers and workers die and messages are lost. Everything pushed is in the
 * server's parameters, was acknowledged and then lost with a server, or is still buffered by a
 * worker or its successor. Nothing is missing or counted twice.
 */
class CodecSuccessorsSimTest {
  private static final int LENGTH = 64;
  private static final int WORKERS = 3;

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, LENGTH);
  private final Map<Integer, PushEncoder> encoders = new HashMap<>();
  private final Float32Vector pushed = Float32Vector.allocate(LENGTH);
  private final Set<Long> returned = new HashSet<>();
  private final List<Server> servers = new ArrayList<>();

  /** A codec that notes which pushes come back. */
  private final class RecordingCodec implements CodecProvider {
    private final CodecProvider codec;

    RecordingCodec(CodecProvider codec) {
      this.codec = codec;
    }

    @Override
    public MethodInfo methodInfo() {
      return codec.methodInfo();
    }

    @Override
    public void decode(MemorySegment from, Layout layout, Float32Vector into) {
      codec.decode(from, layout, into);
    }

    @Override
    public Optional<PushCodec> createForAnswers(Request request) {
      return codec.createForAnswers(request);
    }

    @Override
    public PushCodec create(Request request) {
      PushCodec inner = codec.create(request);
      return new PushCodec() {
        @Override
        public long maxBytes() {
          return inner.maxBytes();
        }

        @Override
        public void round(long number, double seconds) {
          inner.round(number, seconds);
        }

        @Override
        public long encode(Float32Vector push, long key, MemorySegment to) {
          return inner.encode(push, key, to);
        }

        @Override
        public void returned(PushReturn why, Float32Vector push) {
          returned.add(VectorDigest.of(push));
        }
      };
    }
  }

  /** Adds up what a worker pushes, before it is encoded. */
  private final class Counting extends ForwardingWorker {
    private long last;

    Counting(ServerWorker worker) {
      super(worker);
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(
          event,
          new ForwardingEffects(effects) {
            @Override
            public void send(PeerId to, Message message) {
              if (message instanceof PseudoGradient push && push.header().sequence() > last) {
                last = push.header().sequence();
                pushed.axpy(1, push.delta().vector());
              }
              super.send(to, message);
            }
          });
    }
  }

  /** Rounds whose Δ is any vector. */
  private static final class Rounds extends StatelessTrainer {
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
    }
  }

  private static CodecProvider.Request request(CodecProvider codec) {
    return new CodecProvider.Request(
        Layout.of("x", LENGTH), 1, OptionValues.of(codec.methodInfo().options(), Map.of()), true);
  }

  private Server server(CodecProvider codec) {
    ServerPlan plan =
        new ServerPlan(
            1,
            1,
            new StalenessPolicy.Threshold(3, new StalenessPolicy.Constant()),
            0,
            new LocalSteps.Fixed(2),
            GraceWindow.NONE,
            new ShardChoice.Proportional(),
            new long[] {1, 1},
            1000,
            ServerPlan.ScheduleScope.RUN,
            1);
    Server server =
        new EncodingServer(
            new ParameterServer(
                plan,
                Float32Vector.allocate(LENGTH),
                new LinearOuter(new Rules.Sgd(1), LENGTH, Precision.FLOAT32)),
            (Encoding e) -> PushEncoder.ofAnswers(codec, request(codec)));
    servers.add(server);
    return server;
  }

  private static FaultPlan faults(long seed) {
    List<FaultPlan.Timed> faults = new ArrayList<>();
    faults.add(new FaultPlan.Timed(0, new Fault.Lose(0.1, 1e6)));
    faults.add(new FaultPlan.Timed(0, new Fault.Duplicate(0.1, 1e6)));
    for (int i = 1; i <= 4; i++) {
      double at = 9 * i + 4 * CounterRandom.uniform(seed, i);
      faults.add(new FaultPlan.Timed(at, new Fault.Kill(PeerId.SERVER, 1)));
      faults.add(new FaultPlan.Timed(at + 3, new Fault.Kill(PeerId.worker(i % WORKERS), 1)));
    }
    return new FaultPlan(seed, faults);
  }

  @ParameterizedTest
  @CsvSource({"top-k, 1", "top-k, 2", "fragments, 3", "2-bit, 4", "1-bit, 5", "8-bit, 6"})
  void nothingShouldBeLostOrCountedTwice(String name, long seed) {
    CodecProvider codec = new RecordingCodec(Methods.of(CodecProvider.class).get(name));
    History history = new History(true, new AssignedSteps(false, 1));
    try (ServerSimulator simulator =
        new ServerSimulator(
            SimulationPlan.of(WORKERS, new Link(0.02, 0.001)).faulty(faults(seed)),
            new SimulatedServerParts(
                () -> server(codec), new FifoQueue(QueueOptions.of(8, 1)), 0, 0.7),
            (slot, incarnation) ->
                new SimulatedWorkerParts<>(
                    new EncodingWorker(
                        new Counting(new LocalSgdWorker(1, 3, Double.NaN)),
                        encoders.computeIfAbsent(
                            slot, s -> PushEncoder.of(codec, request(codec)).orElseThrow()),
                        1,
                        null,
                        true),
                    new Rounds(),
                    StepTime.constant(0.1 + 0.15 * slot)),
            pool::lease,
            (at, who, d) -> {},
            history,
            FaultEvent.Listener.NONE)) {
      simulator.start();
      simulator.run(1e5, () -> servers.getLast().finished());
      simulator.run(simulator.now() + 100, () -> false);
      assertThat(servers).hasSize(5);
      assertThat(HistoryChecker.check(history, true, List.of())).isEmpty();
      Float32Vector found = Float32Vector.allocate(LENGTH);
      found.axpy(-1, servers.getLast().parameters());
      encoders.values().forEach(e -> found.axpy(1, e.memory().firstEntry().getValue()));
      encoders.values().forEach(e -> e.unanswered().forEach(p -> found.axpy(1, e.vector(p))));
      undone(history).forEach(push -> found.axpy(1, push));
      for (int i = 0; i < LENGTH; i++) {
        assertThat(found.get(i)).as("seed %d", seed).isCloseTo(pushed.get(i), within(2e-3));
      }
    }
    assertThat(returned).isNotEmpty();
    assertThat(pool.outstanding()).isZero();
  }

  /** Pushes that a server acknowledged and then lost when it died. */
  private List<FlatVector> undone(History history) {
    List<HistoryEvent.Applied> lineage = new ArrayList<>();
    List<FlatVector> gone = new ArrayList<>();
    for (HistoryEvent fact : history.events()) {
      if (fact instanceof HistoryEvent.Applied a) {
        lineage.add(a);
      } else if (fact instanceof HistoryEvent.Serving s) {
        while (!lineage.isEmpty() && lineage.getLast().version() > s.version()) {
          PushId name = lineage.removeLast().name();
          FlatVector push = history.vector(name);
          if (push != null && !returned.contains(VectorDigest.of(push))) {
            gone.add(push);
          }
        }
      }
    }
    return gone;
  }
}
