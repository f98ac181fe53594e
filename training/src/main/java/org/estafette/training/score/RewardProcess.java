package org.estafette.training.score;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.platform.Platform;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.Interpreter;
import org.estafette.training.record.PlainText;
import org.estafette.training.score.JudgeFailure.Remedy;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * The Python process in which all reward functions of a node run, one call at a time. The first
 * call starts it, and so does the next one after it has hung or ended.
 */
public final class RewardProcess implements AutoCloseable {
  private static final String SCRIPT = "estafette_reward.py";

  /** Begins the lines of a reply, among those that the function prints. */
  private static final String MARK = "estafette-reply:";

  /** A file may download a model when it is imported. */
  private static final Duration LOADING = Duration.ofHours(1);

  /** Lets a function that hangs say where, before it is killed. */
  private static final long GRACE_MILLIS = 300;

  private static final int KEPT_LINES = 10_000;
  private static final int SHOWN_LINES = 20;
  private static final int SHOWN_CHARACTERS = 300;

  /** The script's reply: an error, or else the rest. */
  record Reply(
      @Nullable String error,
      boolean raised,
      double[] marks,
      Map<String, Double> metrics,
      Map<String, List<Object>> extras) {}

  private final Set<String> loaded = new HashSet<>();
  private String python = "";
  private @Nullable Path script;
  private volatile @Nullable Process process;
  private volatile boolean closed;
  private volatile Map<String, Number> state = Map.of();

  /** Outside of training, functions find the state of a run that has not begun. */
  public RewardProcess() {
    reached(0, 1, 1);
  }

  /** Sets what functions find in {@code trainer_state} from now on. */
  public void reached(long step, long steps, double epochs) {
    state =
        Map.of(
            "global_step",
            step,
            "max_steps",
            steps,
            "epoch",
            epochs * step / Math.max(1, steps),
            "num_train_epochs",
            (long) Math.ceil(epochs));
  }

  /** Imports a function, so that the time for that is no part of a call's. */
  synchronized void load(Path file, String function, Consumer<String> output) {
    if (!loaded.contains(file + ":" + function)) {
      request(file, function, List.of(), LOADING, output);
      loaded.add(file + ":" + function);
    }
  }

  synchronized Reply call(
      Path file, String function, List<?> rows, Duration timeout, Consumer<String> output) {
    load(file, function, output);
    return request(file, function, rows, timeout, output);
  }

  private Reply request(
      Path file, String function, List<?> rows, Duration timeout, Consumer<String> output) {
    double seconds = Math.max(1, timeout.toMillis()) / 1e3;
    String request =
        Json.line(
            Map.of(
                "file",
                file.toString(),
                "name",
                function,
                "rows",
                rows,
                "state",
                state,
                "seconds",
                seconds));
    Queue<String> printed = new LinkedBlockingQueue<>();
    Process running = started();
    FutureTask<Reply> exchange = new FutureTask<>(() -> exchange(running, request, printed));
    Thread.ofPlatform().name("estafette-reward").daemon().start(exchange);
    try {
      Reply reply = exchange.get(timeout.toMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
      shortened(distinct(printed.stream())).forEach(output);
      if (reply.error() != null) {
        throw failure(reply.raised() ? Remedy.EACH_ALONE : Remedy.NONE, reply.error().lines());
      }
      return reply;
    } catch (TimeoutException e) {
      throw lost(Remedy.NONE, "it did not return within " + seconds + " s", printed);
    } catch (ExecutionException e) {
      throw lost(
          Remedy.ONCE_MORE,
          Objects.requireNonNullElse(e.getCause(), e).getMessage() + " before it returned",
          printed);
    } catch (InterruptedException e) {
      stop();
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted in a reward function");
    }
  }

  private static Reply exchange(Process process, String request, Queue<String> printed)
      throws IOException, InterruptedException {
    try {
      Writer in = process.outputWriter(StandardCharsets.UTF_8);
      in.write(request + "\n");
      in.flush();
    } catch (IOException e) {
      // It has ended, and its output may say why.
    }
    BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
    StringBuilder reply = new StringBuilder();
    for (String line = out.readLine(); line != null; line = out.readLine()) {
      if (line.equals(MARK)) {
        return Json.LINES.readValue(reply.toString(), Reply.class);
      } else if (line.startsWith(MARK)) {
        reply.append(line, MARK.length(), line.length());
      } else if (!line.isBlank()) {
        printed.add(line);
        if (printed.size() > KEPT_LINES) {
          printed.remove();
        }
      }
    }
    throw new IOException("it ended with status " + process.waitFor());
  }

  private Process started() {
    checkOpen();
    Process running = process;
    if (running != null) {
      return running;
    }
    python = python.isEmpty() ? findPython() : python;
    try (InputStream code = RewardProcess.class.getResourceAsStream(SCRIPT)) {
      Path copy = Files.createTempDirectory("estafette-reward").resolve(SCRIPT);
      script = copy;
      Files.copy(Objects.requireNonNull(code), copy);
      running =
          Platform.current()
              .processes()
              .start(new ProcessBuilder(python, "-u", copy.toString()).redirectErrorStream(true));
      process = running;
      return running;
    } catch (IOException e) {
      throw lost(Remedy.NONE, "it cannot be started: " + e.getMessage(), List.of());
    }
  }

  private static String findPython() {
    return EnginePython.find().seen().stream()
        .filter(Interpreter::runs)
        .findFirst()
        .orElseThrow(() ->
            new JudgeFailure(
                Remedy.NONE,
                "cannot run: there is no Python (expected one in an active environment or on the"
                    + " PATH)"))
        .path()
        .toString();
  }

  private void checkOpen() {
    if (closed) {
      throw new CancellationException("the run has ended");
    }
  }

  private JudgeFailure lost(Remedy remedy, String cause, Collection<String> printed) {
    stop();
    checkOpen();
    // Of a dump of the stacks, only the function's own frames help.
    Stream<String> own =
        printed.stream()
            .filter(line ->
                !line.matches("Timeout \\(.*|Thread 0x.*|.*(estafette_reward|threading)\\.py\".*"));
    return failure(remedy, Stream.concat(Stream.of(cause), distinct(own)));
  }

  private JudgeFailure failure(Remedy remedy, Stream<String> cause) {
    return new JudgeFailure(
        remedy, "has failed in " + python + ":\n  " + String.join("\n  ", shortened(cause)));
  }

  /** Each line once, since a function often prints the same for each answer. */
  private static Stream<String> distinct(Stream<String> lines) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    lines.filter(line -> !line.isBlank()).forEach(line -> counts.merge(line, 1, Integer::sum));
    return counts.entrySet().stream()
        .map(e -> e.getKey() + (e.getValue() > 1 ? " (" + e.getValue() + " times)" : ""));
  }

  /** The first and the last lines, without those that only underline a place in a traceback. */
  private static List<String> shortened(Stream<String> all) {
    List<String> lines = new ArrayList<>();
    all.filter(line -> !line.matches("[\\s^~]*"))
        .forEach(line -> lines.add(PlainText.line(line, SHOWN_CHARACTERS)));
    int excess = lines.size() - SHOWN_LINES;
    if (excess > 1) {
      List<String> middle = lines.subList(SHOWN_LINES / 2, SHOWN_LINES / 2 + excess);
      middle.clear();
      middle.add("... and " + excess + " more lines ...");
    }
    return lines;
  }

  /** Ends the process, which first gets a moment to flush the function's files. */
  private void end() {
    Process running = process;
    if (running != null) {
      List<ProcessHandle> children = running.descendants().toList();
      Thread.ofPlatform()
          .daemon()
          .start(
              new FutureTask<>(() -> {
                running.getOutputStream().close();
                return true;
              }));
      try {
        running.waitFor(GRACE_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      children.forEach(ProcessHandle::destroyForcibly);
      running.toHandle().destroyForcibly();
    }
  }

  private synchronized void stop() {
    end();
    process = null;
    loaded.clear();
    try {
      if (script != null && Files.deleteIfExists(script)) {
        Files.delete(script.resolveSibling(""));
      }
    } catch (IOException e) {
      // It is in the folder for temporary files.
    }
  }

  @Override
  public void close() {
    closed = true;
    end(); // A call that is under way holds the lock.
    stop();
  }
}
