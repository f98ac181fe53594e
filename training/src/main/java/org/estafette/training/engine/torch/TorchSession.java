package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.device.Cancellation;
import org.estafette.device.DeviceMemoryException;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.notice.Topic;
import org.estafette.training.engine.Engine;
import org.estafette.training.process.ProcessFailure;
import org.jspecify.annotations.Nullable;

/**
 * A model on one device. Its workers and its validation take turns with one process, and so share
 * the frozen weights. The process starts with the first replica, and again after it was lost.
 * Thread-safe.
 */
final class TorchSession implements AutoCloseable {
  /** Gives the frozen weights. */
  @FunctionalInterface
  interface Base {
    /**
     * @param smaller empty for the format that was planned
     * @return null if all weights are trained
     */
    @Nullable StoredWeights open(Optional<WeightFormat> smaller);
  }

  /**
   * What it computes.
   *
   * @param smaller the formats to which the base may be rounded if memory runs out, in order
   */
  record Task(Recipe recipe, Base base, List<WeightFormat> smaller, TorchObjective objective) {}

  private static final long POLL_MILLIS = 1000;

  private final TorchDevices devices;
  private final int index;
  private final int threads;
  private final Task task;
  private final Consumer<Notice> notices;

  /** Fair, so that a validation gets its turn between two steps. */
  private final ReentrantLock turn = new ReentrantLock(true);

  /** Replicas to drop with the next request: closing one must not wait for a cancelled step. */
  private final Queue<Integer> closedReplicas = new ConcurrentLinkedQueue<>();

  private volatile @Nullable TorchProcess process;
  private volatile boolean closed;
  private volatile @Nullable Map<String, ?> limits;
  private final Set<String> slowPaths = new HashSet<>();
  private TorchDevice device;
  private Passes passes;
  private int roundings;
  private int replicas;

  /** {@code index} selects one of the devices. */
  TorchSession(
      TorchDevices devices,
      int index,
      int threads,
      Task task,
      Passes passes,
      Consumer<Notice> notices) {
    this.devices = devices;
    this.index = index;
    this.device = devices.of(index);
    this.threads = threads;
    this.task = task;
    this.passes = passes;
    this.notices = notices;
  }

  /**
   * New parameters, all zero. Their requests fail with a {@link ProcessFailure} once their process
   * is lost.
   *
   * @param trains whether a lack of memory may round the base. That outlasts a validation or a
   *     sample, which are not worth it
   */
  Replica newReplica(boolean trains) {
    return inOneTurn(() -> {
      TorchProcess own = running();
      int id = ++replicas;
      Replica.Requests requests =
          new Replica.Requests() {
            @Override
            public JsonNode ask(
                Map<String, ?> request, List<MemorySegment> data, MemorySegment into) {
              return TorchSession.this.inOneTurn(
                  () -> TorchSession.this.ask(own, trains, request, data, into));
            }

            @Override
            public void inOneTurn(Runnable work) {
              var _ =
                  TorchSession.this.inOneTurn(() -> {
                    work.run();
                    return true;
                  });
            }
          };
      return new Replica(id, requests, () -> closedReplicas.add(id));
    });
  }

  /**
   * Limits the models that it loads from now on.
   *
   * @param share the bytes that the GPU may take; 0 for all that it has
   * @param cache the bytes for the keys and values of answers that are written together
   * @param prepacked the bytes for second copies of frozen matrices
   * @param expanded the bytes for frozen matrices that stay in the precision of the products
   */
  void limit(long share, long cache, long prepacked, long expanded) {
    limits =
        Map.ofEntries(
            Map.entry("op", "limit"),
            Map.entry("share", share),
            Map.entry("cache", cache),
            Map.entry("prepacked", prepacked),
            Map.entry("expanded", expanded));
  }

  /** Does work of many short requests, such as a text, without waiting for a step before each. */
  <T> T inOneTurn(Supplier<T> work) {
    try {
      // Another thread may be converting the base, which takes minutes.
      while (!turn.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        Cancellation.check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while waiting for the engine");
    }
    try {
      return work.get();
    } finally {
      turn.unlock();
    }
  }

  private TorchProcess running() {
    TorchProcess now = process;
    if (now != null && !now.hasFailed()) {
      return now;
    }
    TorchProcess started = devices.process(index);
    process = started;
    try {
      if (closed) {
        throw new CancellationException("the run is over");
      }
      started.use(device, threads);
      build(started);
      task.objective().select(started);
      return started;
    } catch (RuntimeException e) {
      process = null;
      started.close();
      throw e;
    }
  }

  private void build(TorchProcess in) {
    while (true) {
      Optional<WeightFormat> format =
          roundings == 0 ? Optional.empty() : Optional.of(task.smaller().get(roundings - 1));
      StoredWeights base = task.base().open(format);
      try { // Half a model would be of no use to the other replicas.
        TorchProcess.Built built =
            Cancellation.call(() -> false, () -> in.build(task.recipe(), base, passes));
        built.slowPaths().forEach(this::noteSlowPath);
        Map<String, ?> planned = limits;
        if (planned != null) {
          var _ = Cancellation.call(() -> false, () -> in.ask(planned));
        }
        List<String> unused = built.unused();
        if (!unused.isEmpty()) {
          notices.accept(
              Notice.note(
                  unused.size()
                      + " tensors of the model are not used for text, such as "
                      + unused.getFirst()));
        }
        return;
      } catch (DeviceMemoryException e) {
        roundBase(e);
      }
    }
  }

  /** Chooses the next smaller base, which is the last resort because it changes the result. */
  private void roundBase(DeviceMemoryException cause) {

    if (roundings == task.smaller().size()) {
      String remedy =
          task.recipe().adapters().isEmpty()
              ? "--lora, a shorter --context,"
              : roundings > 0
                  ? "a shorter --context,"
                  : "a shorter --context, a smaller model.base,";
      throw new DeviceMemoryException(
          Texts.format(
              "%s is out of memory despite all savings (expected %s or a device with more memory):"
                  + " %s",
              device.describe(), remedy, cause.getMessage()));
    }
    notices.accept(
        Notice.caution(
            device.describe()
                + " is out of memory, so it computes with the base model quantized to "
                + task.smaller().get(roundings++)
                + ", also when it validates, which shifts those losses; --set model.base"
                + " gives all workers the same format"));
  }

  private JsonNode ask(
      TorchProcess own,
      boolean trains,
      Map<String, ?> request,
      List<MemorySegment> data,
      MemorySegment into) {
    Map<String, Object> all = new HashMap<>(request);
    all.put("closed", Stream.generate(closedReplicas::poll).takeWhile(Objects::nonNull).toList());
    while (true) {
      JsonNode answer;
      try {
        answer = own.ask(all, data, into);
      } catch (DeviceMemoryException e) {
        // A part of an addition may be done.
        if (!trains || "add".equals(request.get("op"))) {
          throw e;
        }
        roundBase(e);
        build(own);
        continue;
      }
      if (!answer.has("overflow")) {
        notePasses(answer);
        TorchProcess.texts(answer.path("slow_paths")).forEach(this::noteSlowPath);
        return answer;
      }
      fallBack(own);
    }
  }

  /**
   * No list tells which models fail in float16 or with an optional setting, so the real one is
   * tried.
   */
  private void fallBack(TorchProcess own) {
    if (device.precision().equals("float16")) {
      notices.accept(
          Notice.caution(
              "this model overflows in float16, so "
                  + device.inWords()
                  + " repeats that work in float32 and stays with it, which is slower and takes"
                  + " more memory"));
      device = device.inPrecision(TorchDevice.FLOAT32);
    } else {
      notices.accept(
          Notice.caution(
              Texts.format(
                  "this model's results are not finite with %s, so %s drops that setting and"
                      + " repeats the work, which may take more time and memory",
                  device.optionsInWords(), device.inWords())));
      device = device.withoutOptions();
    }
    // The other replicas need a model, even if this request is cancelled.
    var _ = Cancellation.call(() -> false, () -> own.fallBack(device));
    build(own);
  }

  private void noteSlowPath(String path) {
    if (slowPaths.add(path)) {
      notices.accept(Notice.note(path).about(Topic.SLOW_PATH));
    }
  }

  /** The engine saves memory by itself, as long as that leaves the step the same. */
  private void notePasses(JsonNode answer) {
    Passes now =
        new Passes(
            answer.path("tokens").asInt(passes.tokens()),
            answer.path("recomputes").asBoolean(passes.recompute()));
    if (!now.equals(passes)) {
      passes = now;
      notices.accept(
          Notice.of(
              Label.MEMORY,
              "has run out, so gradients are accumulated over micro-batches of up to "
                  + now.tokens()
                  + " tokens"
                  + (now.recompute() ? ", and activations are recomputed" : "")));
    }
  }

  /** See {@link Engine#diagnose}. */
  Optional<Engine.Diagnosis> diagnose() {
    return inOneTurn(() ->
        Optional.ofNullable(process)
            .filter(now -> !now.hasFailed())
            .map(now ->
                new Engine.Diagnosis(device.settings(), now.peakBytes(), now.expansionTokens())));
  }

  /** Notes that a round is complete, so that replacing the process is worthwhile. */
  void worked() {
    TorchProcess now = process;
    if (now != null) {
      now.worked();
    }
  }

  @Override
  public void close() {
    closed = true;
    TorchProcess now = process;
    if (now != null) {
      now.close();
    }
  }
}
