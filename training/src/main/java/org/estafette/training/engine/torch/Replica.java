package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.SlidingWindow;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.training.process.MappedVector;
import org.jspecify.annotations.Nullable;

/**
 * One set of parameters in the engine's process, and what can be computed with it. Not thread-safe.
 *
 * <p>Vectors pass through a socket, unless a run may overlap. They must be copied to a GPU anyway,
 * and longer rounds hide one more copy in each direction. A run that may overlap uses shared memory
 * if that has room, so a container's small {@code /dev/shm} cannot end the run.
 */
final class Replica implements AutoCloseable {
  /** Passes a request on, as {@link TorchProcess#ask}. */
  @FunctionalInterface
  interface Requests {
    JsonNode ask(Map<String, ?> request, List<MemorySegment> data, MemorySegment into);

    /** Keeps the requests of other replicas from coming between those of this work. */
    default void inOneTurn(Runnable work) {
      work.run();
    }
  }

  /** The losses of a round's steps, and the last step's gradient norm before clipping. */
  record Steps(double[] losses, double gradientNorm) {}

  /** Beside a longer step, a round trip is nothing, and a pause should not wait for two steps. */
  private static final long QUICK_NANOS = 250_000_000;

  private static final long POLL_NANOS = 1_000_000;
  private static final int POLLS_TO_ASK = 1000;

  private final int id;
  private final Requests requests;
  private final Runnable onClose;

  /** A socket takes only memory outside the heap. */
  private MemorySegment buffer = MemorySegment.NULL;

  private @Nullable MappedVector mapped;

  /** Whether the round's latest step was answered quickly. */
  private boolean quick;

  /** Whether the engine has answered a step before computing it. */
  private boolean queued;

  Replica(int id, Requests requests, Runnable onClose) {
    this.id = id;
    this.requests = requests;
    this.onClose = onClose;
  }

  /**
   * A vector that {@link #put}, {@link #add} and {@link #get} pass in shared memory, valid until
   * this is closed; null if there is none to be had. Call it once.
   */
  @Nullable Float32Vector share(long length) {
    mapped =
        MappedVector.create(
            length + 1,
            file -> ask("map", Map.of("file", file.toString())).path("mapped").asBoolean());
    return mapped == null
        ? null
        : Float32Vector.wrap(mapped.vector().segment().asSlice(0, Float.BYTES * length));
  }

  private boolean isMapped(Float32Vector vector) {
    return mapped != null && mapped.vector().address() == vector.address();
  }

  /**
   * Waits until the engine no longer copies the shared vector. Another thread may call it, while
   * the steps go on.
   */
  void awaitCopy() {
    if (mapped == null) {
      return;
    }
    Float32Vector shared = mapped.vector();
    // The element after the parameters has the copy's state; see crossing.py.
    for (int polls = 1; shared.get(shared.length() - 1) != 0; polls++) {
      LockSupport.parkNanos(POLL_NANOS);
      if (polls % POLLS_TO_ASK == 0) { // This fails if the copy or the whole process has.
        requests.ask(Map.of("op", "check_copy", "replica", id), List.of(), MemorySegment.NULL);
      }
      VarHandle.acquireFence();
    }
    VarHandle.acquireFence();
  }

  void put(Float32Vector parameters) {
    send("put", parameters, null);
  }

  /**
   * Adds a change to the parameters. A GPU takes a shared vector beside its next step; see {@link
   * #awaitCopy}.
   *
   * @param fragment of a shared vector, outside of which nothing changes; null for none
   */
  void add(Float32Vector change, @Nullable Blocks fragment) {
    send("add", change, fragment);
  }

  private Map<String, ?> crossing(
      Float32Vector vector, boolean background, @Nullable Blocks fragment) {
    return Map.ofEntries(
        Map.entry("mapped", isMapped(vector)),
        Map.entry("background", background),
        Map.entry("fragment", fragment == null ? Map.of() : fragment.describe()));
  }

  private void send(String op, Float32Vector vector, @Nullable Blocks fragment) {
    boolean shared = isMapped(vector);
    ask(
        op,
        crossing(vector, op.equals("add"), fragment),
        shared ? MemorySegment.NULL : vector.segment(),
        MemorySegment.NULL);
  }

  void get(Float32Vector parameters) {
    ask("get", Map.of("mapped", isMapped(parameters)), MemorySegment.NULL, parameters.segment());
  }

  /**
   * As {@link #get}, but a GPU fills a shared vector beside its next steps; see {@link #awaitCopy}.
   *
   * @param fragment the only part of a shared vector that is needed; null for all
   */
  void startGet(Float32Vector parameters, @Nullable Blocks fragment) {
    ask("get", crossing(parameters, true, fragment), MemorySegment.NULL, parameters.segment());
  }

  /** Gives it an optimizer with these {@link OptimizerSettings}. */
  void optimize(Map<String, ?> settings) {
    ask("optimize", settings);
  }

  void resetOptimizer() {
    ask("reset", Map.of());
  }

  void putMoment(int which, Float32Vector moment, long steps) {
    ask("put", Map.of("moment", which, "steps", steps), moment.segment(), MemorySegment.NULL);
  }

  /** Reads one of the optimizer's moments, and returns the number of its steps. */
  long getMoment(int which, Float32Vector moment) {
    return ask("get", Map.of("moment", which), MemorySegment.NULL, moment.segment())
        .path("steps")
        .asLong();
  }

  /**
   * Queues a step. Quick steps are answered before they are computed, so that the next one waits in
   * the socket by then. If such a step fails, so does the next request.
   *
   * @param tell whether to wait for the device, in order to learn a loss
   * @return the round's latest loss; NaN if only the device knows it
   */
  double step(StepInput input, double rate, boolean tell) {
    long began = System.nanoTime();
    queued = quick;
    JsonNode answer =
        on("step", input, Map.of("rate", rate, "queue", queued, "tell", tell), MemorySegment.NULL);
    quick = System.nanoTime() - began < QUICK_NANOS;
    return number(answer.path("loss"));
  }

  /** Waits until the engine has given all steps to its device. */
  void flush() {
    if (queued) {
      queued = false;
      ask("flush", Map.of());
    }
  }

  /** Waits for the steps since the last call. If they have diverged, the optimizer is reset. */
  Steps endRound() {
    quick = false;
    JsonNode answer = ask("end", Map.of());
    return new Steps(
        answer.path("losses").valueStream().mapToDouble(Replica::number).toArray(),
        number(answer.path("norm")));
  }

  Score score(Batch.Tokens batch) {
    JsonNode answer = on("score", new StepInput.Examples(batch), Map.of(), MemorySegment.NULL);
    return new Score(number(answer.path("loss")), number(answer.path("accuracy")));
  }

  /** Writes the gradient, and returns the loss. */
  double gradient(StepInput input, Float32Vector into) {
    return number(on("gradient", input, Map.of(), into.segment()).path("loss"));
  }

  /** Draws with the current parameters; at a temperature of 0, the likeliest tokens. */
  Sampler sampler(int vocabulary) {
    return (draws, temperature, stops, listener) ->
        requests.inOneTurn(() -> {
          begin(draws, new Sampling(temperature, 0, 0), stops, vocabulary);
          for (int open = draws.size(); open > 0; ) {
            for (JsonNode answer : ask("sample", Map.of()).path("finished")) {
              listener.finished(answer.path("index").asInt(), completion(answer, stops));
              open--;
            }
          }
        });
  }

  /** The same sampler, asked for one token at a time. */
  SlidingWindow.Streamer streamer(int vocabulary) {
    return (draw, sampling, stops, out) ->
        requests.inOneTurn(() -> {
          begin(List.of(draw), sampling, stops, vocabulary);
          JsonNode answer;
          do {
            answer = ask("stream", Map.of());
            out.accept(answer.path("token").asInt());
          } while (!answer.path("last").asBoolean());
        });
  }

  private void begin(
      List<Sampler.Draw> draws, Sampling sampling, Set<Integer> stops, int vocabulary) {
    Map<String, ?> fields =
        Map.ofEntries(
            Map.entry("lengths", draws.stream().map(draw -> draw.prompt().length).toList()),
            Map.entry("limits", draws.stream().map(Sampler.Draw::most).toList()),
            Map.entry("avoided", draws.stream().map(Sampler.Draw::avoided).toList()),
            Map.entry("temperature", sampling.temperature()),
            Map.entry("top_k", sampling.topK()),
            Map.entry("stops", stops),
            Map.entry("vocabulary", vocabulary));
    ask("draw", fields, written(draws), MemorySegment.NULL);
  }

  private MemorySegment written(List<Sampler.Draw> draws) {
    MemorySegment data =
        buffer(
            Integer.BYTES
                * draws.stream().mapToLong(d -> (long) d.prompt().length + d.most()).sum());
    IntBuffer words = words(data);
    for (Sampler.Draw draw : draws) {
      words.put(draw.prompt());
      for (int i = 0; i < draw.most(); i++) {
        words.put(Float.floatToRawIntBits(Math.min((float) draw.uniform(i), Math.nextDown(1f))));
      }
    }
    return data;
  }

  private static Completion completion(JsonNode answer, Set<Integer> stops) {
    int[] tokens = answer.path("tokens").valueStream().mapToInt(JsonNode::asInt).toArray();
    JsonNode given = answer.path("log_probabilities");
    float[] logs = new float[tokens.length];
    for (int i = 0; i < logs.length; i++) {
      logs[i] = (float) number(given.path(i));
    }
    return new Completion(tokens, logs, stops.contains(tokens[tokens.length - 1]));
  }

  private JsonNode on(String op, StepInput input, Map<String, ?> more, MemorySegment into) {
    MemorySegment data = buffer((long) Integer.BYTES * input.words());
    input.write(words(data));
    Map<String, Object> fields = new HashMap<>(more);
    fields.putAll(input.fields());
    return ask(op, fields, data, into);
  }

  private static IntBuffer words(MemorySegment data) {
    return data.asByteBuffer().order(ByteOrder.nativeOrder()).asIntBuffer();
  }

  private MemorySegment buffer(long bytes) {
    if (buffer.byteSize() < bytes) {
      buffer = Arena.ofAuto().allocate(bytes, Integer.BYTES);
    }
    return buffer.asSlice(0, bytes);
  }

  private JsonNode ask(String op, Map<String, ?> fields) {
    return ask(op, fields, MemorySegment.NULL, MemorySegment.NULL);
  }

  private JsonNode ask(String op, Map<String, ?> fields, MemorySegment data, MemorySegment into) {
    if (!op.equals("step")) {
      flush();
    }
    Map<String, Object> request = new HashMap<>(fields);
    request.put("op", op);
    request.put("replica", id);
    return requests.ask(request, List.of(data), into);
  }

  /** JSON has no NaN, so the engine sends null for it. */
  private static double number(JsonNode value) {
    return value.isNumber() ? value.doubleValue() : Double.NaN;
  }

  @Override
  public void close() {
    onClose.run();
    if (mapped != null) {
      mapped.close();
      mapped = null;
    }
  }
}
