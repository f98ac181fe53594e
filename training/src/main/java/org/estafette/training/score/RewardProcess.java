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
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
  private static final List<String> FILES =
      List.of(SCRIPT, "estafette_sources.py", "estafette_signature.py");

  /** Begins the lines of a reply, among those that the function prints. */
  private static final String MARK = "estafette-reply:";

  /** A file may download a model when it is imported. */
  private static final Duration LOADING = Duration.ofHours(1);

  /** Lets a function that hangs say where, before it is killed. */
  private static final long GRACE_MILLIS = 300;

  private static final int KEPT_LINES = 10_000;
  private static final int SHOWN_LINES = 20;
  private static final int SHOWN_CHARACTERS = 300;

  /** A function, and the names of the columns that it can get. */
  record Target(Path file, String name, Set<String> columns) {}

  /** The script's reply: an error, why the function cannot be called, or else the rest. */
  record Reply(
      @Nullable String error,
      boolean raised,
      boolean asynchronous,
      @Nullable String refusal,
      @Nullable String fingerprint,
      double[] marks,
      Map<String, Double> metrics,
      Map<String, List<Object>> extras) {}

  /** For each function that is loaded, whether it is asynchronous. */
  private final Map<Target, Boolean> loaded = new HashMap<>();

  private final Map<Target, String> fingerprints = new ConcurrentHashMap<>();
  private final Set<Target> negative = ConcurrentHashMap.newKeySet();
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
        Map.ofEntries(
            Map.entry("global_step", step),
            Map.entry("max_steps", steps),
            Map.entry("epoch", epochs * step / Math.max(1, steps)),
            Map.entry("num_train_epochs", (long) Math.ceil(epochs)));
  }

  /** Imports a function, so that the time for that is no part of a call's. */
  synchronized void load(Target function, Consumer<String> output) {
    if (!loaded.containsKey(function)) {
      loaded.put(function, request("load", function, List.of(), LOADING, output).asynchronous());
    }
  }

  /** Has an asynchronous function run while others are awaited. A {@link #call} must follow. */
  synchronized void begin(
      Target function, Supplier<List<?>> rows, Duration timeout, Consumer<String> output) {
    try {
      if (loaded.getOrDefault(function, false)) {
        var _ = request("begin", function, rows.get(), timeout, output);
      }
    } catch (JudgeFailure e) {
      // The call tries again, and reports it.
    }
  }

  synchronized Reply call(
      Target function, List<?> rows, Duration timeout, Consumer<String> output) {
    load(function, output);
    Reply reply = request("call", function, rows, timeout, output);
    if (Arrays.stream(reply.marks()).anyMatch(mark -> mark < 0)) {
      negative.add(function);
    }
    return reply;
  }

  /** A hash of the user's files behind a function, as they were loaded; empty if they cannot be. */
  String fingerprint(Target function) {
    try {
      if (!fingerprints.containsKey(function)) {
        load(function, _ -> {});
      }
    } catch (JudgeFailure e) {
      // Its first call will fail in the same way, and report it.
    }
    return fingerprints.getOrDefault(function, "");
  }

  /** Whether a function has returned less than 0, in training or for a score. */
  boolean hasBeenNegative(Target function) {
    return negative.contains(function);
  }

  private Reply request(
      String op, Target function, List<?> rows, Duration timeout, Consumer<String> output) {
    double seconds = Math.max(1, timeout.toMillis()) / 1e3;
    String request =
        Json.line(
            Map.ofEntries(
                Map.entry("op", op),
                Map.entry("file", function.file().toString()),
                Map.entry("name", function.name()),
                Map.entry("columns", function.columns()),
                Map.entry("rows", rows),
                Map.entry("state", state),
                Map.entry("seconds", seconds)));
    Queue<String> printed = new LinkedBlockingQueue<>();
    Process running = started();
    FutureTask<Reply> exchange = new FutureTask<>(() -> exchange(running, request, printed));
    Thread.ofPlatform().name("estafette-reward").daemon().start(exchange);
    try {
      Reply reply = exchange.get(timeout.toMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
      shortened(distinct(printed.stream())).forEach(output);
      if (reply.fingerprint() != null) {
        fingerprints.put(function, reply.fingerprint());
      }
      if (reply.refusal() != null) {
        throw new JudgeFailure(Remedy.NONE, PlainText.lines(reply.refusal()));
      }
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
    try {
      Path copy = Files.createTempDirectory("estafette-reward").resolve(SCRIPT);
      script = copy;
      for (String name : FILES) {
        try (InputStream code = RewardProcess.class.getResourceAsStream(name)) {
          Files.copy(Objects.requireNonNull(code), copy.resolveSibling(name));
        }
      }
      ProcessBuilder builder = new ProcessBuilder(python, "-u", "-B", copy.toString());
      running = Platform.current().processes().start(builder.redirectErrorStream(true));
      process = running;
      return running;
    } catch (IOException e) {
      throw lost(Remedy.NONE, "it cannot be started: " + e.getMessage(), List.of());
    }
  }

  private static String findPython() {
    for (Interpreter python : EnginePython.find().seen()) {
      if (python.runs()) {
        return python.path().toString();
      }
    }
    throw new JudgeFailure(
        Remedy.NONE,
        "cannot run: there is no Python (expected one in an active environment or on the PATH)");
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
      if (script != null) {
        for (String name : FILES) {
          Files.deleteIfExists(script.resolveSibling(name));
        }
        Files.deleteIfExists(script.resolveSibling(""));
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
