package org.estafette.bench.crowd;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.View;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.PushDecoder;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.encoding.EncodingServer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.StepScale;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.notice.Require;

/**
 * A server with the default rules, and equal workers that send it the same few pushes again and
 * again. Each push is copied into a buffer of its own, as one from the network would be.
 */
final class ReplayedCrowd implements AutoCloseable {
  private static final long RUN = 1;
  private static final int FRAGMENTS = 4;

  private final Layout layout;
  private final CodecProvider provider;
  private final PushDecoder decoder;
  private final Server server;
  private final VectorPool vectors;
  private final VectorPool buffers;
  private final List<EncodedVector.Payload> pushes = new ArrayList<>();
  private final Map<PeerId, Answer> answers = new TreeMap<>();
  private final Effects effects = new ToWorkers();
  private final int workers;
  private long sequence = 1;
  private double now;

  private record Answer(long version, Assignment next) {}

  ReplayedCrowd(String codec, int workers, int parameters) {
    this.workers = workers;
    this.layout = Layout.of("x", parameters);
    this.provider = Methods.of(CodecProvider.class).find(codec).orElseThrow();
    this.decoder = new PushDecoder(layout, List.of(provider));
    this.vectors = VectorPool.unbounded("vectors", Precision.FLOAT32, layout.length()).keeping(1);
    encodePushes();
    long longest = pushes.stream().mapToLong(EncodedVector.Payload::bytes).max().orElseThrow();
    this.buffers =
        VectorPool.unbounded("pushes", Precision.FLOAT32, longest / Float.BYTES + 1).keeping(1);
    LinearOuter outer = new LinearOuter(new Rules.Sgd(1), layout.length(), Precision.FLOAT32);
    this.server =
        new EncodingServer(
            new ParameterServer(plan(), Float32Vector.allocate(layout.length()), outer),
            _ -> Optional.of(encoder()));
    server.shareParameters();
    join();
  }

  private static ServerPlan plan() {
    return new ServerPlan(
        RUN,
        ServerPlan.BY_AGREEMENT,
        new StalenessPolicy.Constant(),
        0,
        new LocalSteps.ByCost(1, 0.3, 0.3, false, Double.POSITIVE_INFINITY),
        GraceWindow.ofRound(0.25),
        new ShardChoice.Shared(),
        new long[] {1},
        100_000,
        ServerPlan.ScheduleScope.RUN,
        1,
        GuardPlan.STANDARD,
        Double.POSITIVE_INFINITY,
        LearningRate.constant(Double.NaN),
        StepScale.UNKNOWN,
        new BatchSize(1, 0));
  }

  private PushEncoder encoder() {
    OptionValues options = OptionValues.of(provider.methodInfo().options(), Map.of());
    return PushEncoder.ofAnswers(provider, new CodecProvider.Request(layout, 1, options))
        .orElseThrow();
  }

  private void encodePushes() {
    PushEncoder encoder = encoder();
    try (Lease update = vectors.lease();
        Lease zero = vectors.lease()) {
      SplittableRandom random = new SplittableRandom(1);
      for (long i = 0; i < layout.length(); i++) {
        update.vector().set(i, 1e-3 * (random.nextFloat() - 0.5));
      }
      for (int turn = 0; turn < FRAGMENTS; turn++) {
        zero.vector().fill(0);
        encoder.round(turn, 1);
        pushes.add(
            Objects.requireNonNull(
                encoder.encodeAnswer(
                    (Float32Vector) update.vector(),
                    (Float32Vector) zero.vector(),
                    0,
                    turn,
                    vectors::lease)));
      }
    }
  }

  private void join() {
    SortedSet<PeerId> live = new TreeSet<>();
    IntStream.range(0, workers).mapToObj(PeerId::worker).forEach(live::add);
    server.on(new Event.Started(new View(PeerId.SERVER, 1, 1, live), now), effects);
    Pull.Offer offer = new Pull.Offer(false, false, false, true, false, null);
    for (PeerId worker : live) {
      server.on(
          new Event.Received(
              new Pull(new Header(RUN, worker, 1, sequence, 1, 0, 0), 1, false, offer), now),
          effects);
    }
  }

  /** Every worker pushes, and gets its answer. */
  void round() {
    Require.state(
        answers.size() == workers,
        "%s answers with a round (expected %s)",
        answers.size(),
        workers);
    Map<PeerId, Answer> due = new TreeMap<>(answers);
    answers.clear();
    sequence++;
    now +=
        due.values().stream().mapToInt(answer -> answer.next().order().steps()).max().orElseThrow();
    due.forEach(this::push);
  }

  private void push(PeerId worker, Answer answer) {
    Assignment round = answer.next();
    long turn = round.format() == null ? round.round() : round.format().turn();
    EncodedVector.Payload replayed = pushes.get(Math.floorMod(turn, FRAGMENTS));
    Lease buffer = buffers.lease();
    MemorySegment bytes =
        start(buffer, replayed.bytes()).copyFrom(start(replayed.memory(), replayed.bytes()));
    Encoding encoding = replayed.encoding();
    int steps = round.order().steps();
    PseudoGradient push =
        new PseudoGradient(
            new Header(RUN, worker, 1, sequence, 1, answer.version(), round.round()),
            EncodedVector.arrived(buffer, encoding, decoder.view(encoding, bytes), vectors::lease),
            new RoundReport(steps, steps, steps, 1, 0));
    server.on(new Event.Received(push, now), effects);
  }

  private static MemorySegment start(Lease memory, long bytes) {
    return ((Float32Vector) memory.vector()).segment().asSlice(0, bytes);
  }

  private final class ToWorkers implements Effects {
    @Override
    public void send(PeerId to, Message message) {
      if (message instanceof GlobalModel model) {
        if (model.assignment() != null && !(model.outcome() instanceof Outcome.Refused)) {
          answers.put(to, new Answer(model.header().version(), model.assignment()));
        }
        model.discard();
      }
    }

    @Override
    public Lease lease() {
      return vectors.lease();
    }

    @Override
    public void load(FlatVector parameters) {}

    @Override
    public void train(long round, TrainOrder order) {}

    @Override
    public void setTimer(String timer, double seconds) {}

    @Override
    public void cancelTimer(String timer) {}

    @Override
    public void decided(Decision decision) {}
  }

  @Override
  public void close() {
    server.close();
  }
}
