package org.estafette.bench.nodes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.View;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;

/**
 * The pushes a second of the default server and a mailbox, without an actor or a transport. The
 * workers are stand-ins that push again as soon as they have their answer.
 */
final class OverloadedServer implements Effects {
  private static final int WORKERS = 32;
  private static final int PUSHES = 400;
  private static final int TURNS = 5;
  private static final double STEP_SECONDS = 1e-3;

  private final Server server;
  private final UpdateQueue mailbox;
  private final VectorPool pool;
  private final List<Float32Vector> deltas;
  private final long[] sent = new long[WORKERS];
  private final Map<String, Double> timers = new HashMap<>();

  /** An answer is still being sent while the server takes the next update. */
  private List<GlobalModel> sending = new ArrayList<>();

  private double now;
  private int merged;

  private OverloadedServer(RunParts parts, List<Float32Vector> deltas) {
    long length = deltas.getFirst().length();
    this.server = parts.servers().newServer(1, random(length, WORKERS, 1));
    this.mailbox = ConfiguredMailbox.create(parts.config());
    this.pool = VectorPool.unbounded("answers", Precision.FLOAT32, length);
    this.deltas = deltas;
  }

  /** The first model fits into a large cache of the processor, and the second does not. */
  static Map<String, Object> measure() throws IOException {
    return new TreeMap<>(Map.of("narrow", measure(256), "wide", measure(512)));
  }

  private static Map<String, Object> measure(int width) throws IOException {
    Map<String, List<Double>> rates = new LinkedHashMap<>();
    Map<String, Object> row = new LinkedHashMap<>();
    List<Float32Vector> deltas = new ArrayList<>();
    for (int turn = 0; turn < TURNS; turn++) {
      for (String mailbox : List.of("fifo", "auto")) {
        try (RunParts parts = open(mailbox, width)) {
          long length = parts.model().layout().length();
          while (deltas.size() < WORKERS) {
            deltas.add(random(length, deltas.size(), 1e-4));
          }
          OverloadedServer run = new OverloadedServer(parts, deltas);
          rates.computeIfAbsent(mailbox, _ -> new ArrayList<>()).add(run.pushesPerSecond());
          row.put("parameters", length);
          row.put("merged_with_" + mailbox, run.merged);
        }
      }
    }
    row.put("pushes_per_second", rates);
    row.put("auto_of_fifo", median(rates, "auto") / median(rates, "fifo"));
    return row;
  }

  private static double median(Map<String, List<Double>> rates, String mailbox) {
    List<Double> values = Objects.requireNonNull(rates.get(mailbox));
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  private static RunParts open(String mailbox, int width) throws IOException {
    Map<String, String> settings =
        Map.of(
            "mailbox", mailbox,
            "workers.count", "" + WORKERS,
            "model.gpt.layers", "6",
            "model.gpt.width", "" + width,
            "tokens", "1000000000",
            "compute.memory", "1TB",
            "data.path", "docs/cluster.md");
    return RunBuilder.open(
        Request.of(ConfigReader.set(settings)).resolve(), ReadProgress.NONE, System.out::println);
  }

  private static Float32Vector random(long length, long seed, double scale) {
    Float32Vector vector = Float32Vector.allocate(length);
    SplittableRandom random = new SplittableRandom(seed);
    for (long i = 0; i < length; i++) {
      vector.set(i, scale * (random.nextDouble() - 0.5));
    }
    return vector;
  }

  private double pushesPerSecond() {
    try (server) {
      server.shareParameters();
      server.on(new Event.Started(new View(PeerId.SERVER, 1, 1, new TreeSet<>()), 0), this);
      for (int slot = 0; slot < WORKERS; slot++) {
        Header header = new Header(1, PeerId.worker(slot), 1, ++sent[slot], 1, 0, 0);
        server.on(new Event.Received(new Pull(header, STEP_SECONDS), 0), this);
      }
      double busy = 0;
      while (server.version() < PUSHES) {
        List<GlobalModel> before = sending;
        sending = new ArrayList<>();
        Event event = next();
        long began = System.nanoTime();
        server.on(event, this);
        mailbox.advancedTo(server.counter());
        double took = (System.nanoTime() - began) / 1e9;
        busy += took;
        now += took;
        before.forEach(GlobalModel::discard);
      }
      sending.forEach(GlobalModel::discard);
      return server.version() / busy;
    }
  }

  /** A timer that is due comes first, as in the actor's mailbox. */
  private Event next() {
    var timer = timers.entrySet().stream().min(Map.Entry.comparingByValue()).orElse(null);
    if (timer == null || (timer.getValue() > now && mailbox.ready())) {
      return new Event.Received(Objects.requireNonNull(mailbox.poll()), now);
    }
    now = Math.max(now, timer.getValue());
    String name = timer.getKey();
    timers.remove(name);
    return new Event.TimerFired(name, now);
  }

  @Override
  public void send(PeerId to, Message message) {
    GlobalModel answer = (GlobalModel) message;
    sending.add(answer);
    if (answer.assignment() instanceof Assignment round) {
      int steps = round.order().steps();
      Header header =
          new Header(1, to, 1, ++sent[to.slot()], 1, answer.header().version(), round.round());
      var _ =
          mailbox.offer(
              new PseudoGradient(
                  header,
                  Lease.unpooled(deltas.get(to.slot())),
                  new RoundReport(
                      steps, 1024L * steps, STEP_SECONDS * steps, 1, round.order().shard())));
    }
  }

  @Override
  public void decided(Decision decision) {
    if (decision instanceof Decision.Refused) {
      throw new IllegalStateException(decision + " (expected that all pushes are applied)");
    }
    merged += decision instanceof Decision.Applied applied && applied.merged() ? 1 : 0;
  }

  @Override
  public Lease lease() {
    return pool.lease();
  }

  @Override
  public void setTimer(String timer, double seconds) {
    timers.put(timer, now + seconds);
  }

  @Override
  public void cancelTimer(String timer) {
    timers.remove(timer);
  }

  @Override
  public void load(FlatVector parameters) {
    throw new IllegalStateException("a server does not train");
  }

  @Override
  public void train(long round, TrainOrder order) {
    throw new IllegalStateException("a server does not train");
  }
}
