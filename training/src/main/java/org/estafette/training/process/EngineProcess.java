package org.estafette.training.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.io.function.Uncheck;
import org.estafette.device.Cancellation;
import org.estafette.notice.Notices;
import org.estafette.platform.Platform;
import org.estafette.training.config.PlainCause;
import org.estafette.training.record.LongWait;
import org.jspecify.annotations.Nullable;

/**
 * A process of our own that computes for a node, and answers one request at a time. Requests and
 * answers are lines of JSON, each followed by the number of {@code bytes} that it names. Only
 * {@link #close} may be called by a second thread.
 */
public final class EngineProcess implements AutoCloseable {
  /** A step of a large model takes minutes on a CPU, and so may a first import from a slow disk. */
  private static final double PATIENCE_SECONDS = 3600;

  private static final double POLL_SECONDS = 0.1;

  private final String name;
  private final StartingProcess starting;
  private final Path output;

  /** By the kind of request, because a step takes much longer than the requests around it. */
  private final Map<String, LongWait> waits = new HashMap<>();

  private volatile @Nullable ProcessLink link;
  private @Nullable JsonNode greeting;

  /** Whether the answer to a cancelled request is still to come. */
  private boolean abandoned;

  private volatile boolean worked;
  private volatile @Nullable ProcessFailure failure;

  private EngineProcess(String name, StartingProcess starting, Path output) {
    this.name = name;
    this.starting = starting;
    this.output = output;
  }

  /**
   * Starts it, without waiting for it.
   *
   * @param name in messages
   * @param environment added to this process's own
   * @throws ProcessFailure if it cannot be started
   */
  public static EngineProcess start(
      String name, List<String> command, Map<String, String> environment) {
    Path output =
        Uncheck.get(
            () -> Files.createTempFile("estafette-engine-", ".log"),
            () -> "cannot create a file for the output of " + name);
    String transport = System.getenv().getOrDefault(Listener.TRANSPORT, "");
    try {
      return new EngineProcess(
          name,
          StartingProcess.start(Platform.current(), transport, name, command, environment, output),
          output);
    } catch (ProcessFailure e) {
      throw PlainCause.attach(e, name + " cannot be started");
    }
  }

  /** Waits for the process's first message; a {@link ProcessFailure} if it ends before that. */
  public JsonNode greeting() {
    if (greeting == null) {
      // Like a download, this may happen in any command, whose output must stay clean.
      try (var _ =
          LongWait.during(
              starting + " to start; its output is in " + output, Notices.printer(System.err))) {
        link = starting.connect();
        greeting = link().receive(PATIENCE_SECONDS);
      } catch (ProcessFailure e) {
        throw PlainCause.attach(e, name + " cannot be started");
      } catch (IOException e) {
        throw lost(e);
      }
    }
    return greeting;
  }

  /**
   * Sends a request, and waits for its answer. A {@link Cancellation} ends the wait, though not the
   * work of the process.
   *
   * @param data follows the request
   * @param into receives the bytes that follow the answer; if there are any, they must fill it
   * @throws ProcessFailure if the process has ended or hangs
   */
  public JsonNode ask(Map<String, ?> request, List<MemorySegment> data, MemorySegment into) {
    if (failure != null) {
      throw failure;
    }
    greeting();
    LongWait wait =
        waits.computeIfAbsent(
            String.valueOf(request.get("op")),
            _ -> new LongWait(System::nanoTime, Notices.printer(System.err)));
    try {
      if (abandoned) {
        long bytes = awaitAnswer(wait).path("bytes").asLong();
        link().receive(Arena.ofAuto().allocate(bytes), PATIENCE_SECONDS);
      }
      Map<String, Object> line = new HashMap<>(request);
      line.put("bytes", data.stream().mapToLong(MemorySegment::byteSize).sum());
      link().send(line);
      for (MemorySegment part : data) {
        link().send(part, PATIENCE_SECONDS);
      }
      JsonNode answer = awaitAnswer(wait);
      long bytes = answer.path("bytes").asLong();
      if (bytes != 0 && bytes != into.byteSize()) {
        throw new IOException("sent " + bytes + " bytes (expected " + into.byteSize() + ")");
      }
      link().receive(into.asSlice(0, bytes), PATIENCE_SECONDS);
      return answer;
    } catch (IOException e) {
      throw lost(e);
    }
  }

  private JsonNode awaitAnswer(LongWait wait) throws IOException {
    abandoned = true;
    for (double waited = 0; !link().awaitMessage(POLL_SECONDS); waited += POLL_SECONDS) {
      Cancellation.check();
      wait.working(this, starting + " to answer; its output is in " + output);
      if (waited > PATIENCE_SECONDS) {
        throw ProcessLink.hangs(waited);
      }
    }
    abandoned = false;
    wait.working(this, "");
    return link().receive(PATIENCE_SECONDS);
  }

  private ProcessLink link() {
    return Objects.requireNonNull(link);
  }

  private ProcessFailure lost(IOException cause) {
    return giveUp(Objects.requireNonNullElse(cause.getMessage(), "closed its connection"));
  }

  /** Ends the process, but keeps its output. {@code what} has happened, unless it has exited. */
  public ProcessFailure giveUp(String what) {
    ProcessFailure lost =
        PlainCause.attach(starting.process().failure(what, () -> worked), name + " has failed");
    failure = lost;
    close();
    return lost;
  }

  /** Notes that it has completed a round, so that replacing it is worthwhile. */
  public void worked() {
    worked = true;
  }

  /** Whether a request has found it dead. */
  public boolean hasFailed() {
    return failure != null;
  }

  /** Kills it, since it has nothing to save, and waits until its memory is free. */
  @Override
  public void close() {
    starting.abort();
    starting.process().end(10);
    if (failure == null) {
      output.toFile().delete();
    }
  }
}
