package org.estafette.training.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/**
 * A training process that has joined a run; sends it commands and reads its answers. Used by one
 * thread at a time.
 */
final class JoinedProcess implements AutoCloseable {
  /** After the run's end a process may finish its own work, such as saving, for this long. */
  private static final long END_SECONDS = 15;

  /** A process has done much after so many steps, or after training for so long. */
  private static final long MANY_STEPS = 10;

  private static final Duration LONG_TRAINING = Duration.ofMinutes(1);

  private final TrainingProcess process;
  private final ProcessLink link;
  private final JoinRequest request;
  private @Nullable SharedVectors vectors;
  private List<VectorParts.Part> parts = List.of();
  private boolean takesFragments;
  private String lastCommand = "";
  private long steps;
  private long firstRoundAt;
  private long endSeconds = END_SECONDS;

  /** Reads the first message, and throws a {@link ProcessFailure} if it violates the protocol. */
  JoinedProcess(TrainingProcess process, ProcessLink link) {
    this.process = process;
    this.link = link;
    try {
      this.request = JoinRequest.read(link.receive(Double.POSITIVE_INFINITY));
    } catch (IOException | IllegalArgumentException | ArithmeticException e) {
      throw failed(String.valueOf(e.getMessage()));
    }
  }

  JoinRequest request() {
    return request;
  }

  /**
   * Maps the shared vectors into the process, if they are not mapped yet.
   *
   * @param saved maps tensor names of the layout to those in checkpoints
   * @param state the last state that it reported
   * @throws ProcessFailure if its tensors do not match the layout
   */
  SharedVectors map(Layout layout, UnaryOperator<String> saved, JsonNode state) {
    if (vectors != null && vectors.get(SharedVectors.IN).length() == layout.length()) {
      return vectors;
    }
    long[] offsets;
    try {
      offsets = request.offsets(layout, saved);
    } catch (IllegalArgumentException e) {
      throw failed(String.valueOf(e.getMessage()));
    }
    parts = VectorParts.of(offsets, layout.length());
    SharedVectors shared = SharedVectors.create(layout.length());
    vectors = shared;
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("file", shared.file().toString());
    map.put("vectors", shared.byteOffsets());
    map.put("offsets", offsets);
    map.put("state", state);
    map.put("loops", true);
    takesFragments = ask("map", map).path("fragments").asBoolean();
    shared.unlink();
    return shared;
  }

  /** Whether it can write and add a fragment alone. */
  boolean takesFragments() {
    return takesFragments;
  }

  List<VectorParts.Part> parts() {
    return parts;
  }

  /** Records that the process has completed a round of so many steps. */
  void worked(int roundSteps) {
    firstRoundAt = steps == 0 ? System.nanoTime() : firstRoundAt;
    steps += roundSteps;
  }

  /** A script that fails by itself after each first round must not be restarted for ever. */
  private boolean hasWorked() {
    return steps > 0
        && (!process.failedByItself()
            || steps >= MANY_STEPS
            || System.nanoTime() - firstRoundAt > LONG_TRAINING.toNanos());
  }

  /** Sends a command and waits for the answer. */
  JsonNode ask(String command, Map<String, ?> fields) {
    send(command, fields);
    return answer(Double.POSITIVE_INFINITY);
  }

  /** Sends a command; {@link #answer} must follow before the next one. */
  void send(String command, Map<String, ?> fields) {
    lastCommand = command;
    Map<String, Object> message = new LinkedHashMap<>();
    message.put("do", command);
    message.putAll(fields);
    try {
      link.send(message);
    } catch (IOException e) {
      throw failed("closed its connection");
    }
  }

  /**
   * Waits for the answer to the last command.
   *
   * @param seconds after which the process counts as hung
   * @throws ProcessFailure if the process ends, or answers with an error
   */
  JsonNode answer(double seconds) {
    JsonNode answer;
    try {
      answer = link.receive(seconds);
    } catch (SocketTimeoutException e) {
      String refusal = process.printStacks(request.stacks()).map(r -> " (" + r + ")").orElse("");
      throw failed(e.getMessage() + refusal);
    } catch (EOFException e) {
      var _ = process.failsWithin(END_SECONDS); // PyTorch takes seconds to exit on a busy machine.
      throw failed("closed its connection");
    } catch (IOException e) {
      throw failed(Objects.requireNonNullElse(e.getMessage(), "closed its connection"));
    }
    if (answer.has("refusal")) {
      String why = answer.path("refusal").asText();
      close(END_SECONDS);
      throw ProcessFailure.refused(process + " cannot take part: " + why);
    }
    if (answer.has("error")) {
      throw failed("could not " + lastCommand + ": " + answer.path("error").asText());
    }
    return answer;
  }

  /** Kills the process and returns the failure to throw. */
  ProcessFailure failed(String what) {
    ProcessFailure failure = process.failure(what, this::hasWorked);
    boolean interrupted = process.interrupted();
    close(0);
    return interrupted ? ProcessFailure.left(process + " was interrupted") : failure;
  }

  /** Gives the process at least that long after the run's end. */
  void allowAtEnd(double seconds) {
    endSeconds = Math.max(END_SECONDS, (long) seconds);
  }

  /** Whether the process has exited with an error of its own. */
  boolean failedByItself() {
    return process.failedByItself();
  }

  /** Asks the process to exit and waits. A status other than 0 is a {@link ProcessFailure}. */
  void awaitExit() {
    requestExit();
    if (process.failsWithin(endSeconds)) {
      throw failed("has failed");
    }
    endSeconds = 1; // It has had its time.
  }

  /** Asks the process to exit. */
  private void requestExit() {
    try {
      link.send(Map.of("do", "end", "reason", "the worker is stopping"));
    } catch (IOException e) {
      // The process is already exiting.
    }
  }

  /** Asks the process to exit, and waits. */
  @Override
  public void close() {
    requestExit();
    close(endSeconds);
  }

  private void close(long seconds) {
    if (seconds == 0) {
      process.kill();
    }
    process.end(seconds);
    link.close();
    if (vectors != null) {
      vectors.close();
      vectors = null;
    }
  }

  @Override
  public String toString() {
    return process.toString();
  }
}
