package org.estafette.training.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.Secrets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The processes that train for a node's workers. Thread-safe. */
public final class Processes implements AutoCloseable {
  /** The vectors of the model's size that a worker shares with its process. */
  public static final int SHARED_VECTORS = SharedVectors.COUNT;

  private static final Logger LOG = LoggerFactory.getLogger(Processes.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Platform platform;
  private final String transport;
  private final List<String> command;
  private final Path home;
  private final Path folder;
  private final String prefix;
  private final ProcessShare share;
  private final Map<Integer, StartingProcess> starting = new HashMap<>();
  private final Map<Integer, JoinedProcess> joined = new HashMap<>();
  private boolean closed;
  private long seed;

  /**
   * @param command starts a process
   * @param home folder of Estafette, whose Python client the processes can import
   * @param folder for their output and saved state
   * @param prefix of the files there
   * @param share their number, and what each gets of the machine
   */
  public Processes(
      List<String> command, Path home, Path folder, String prefix, ProcessShare share) {
    this(
        Platform.current(),
        System.getenv().getOrDefault(Listener.TRANSPORT, ""),
        command,
        home,
        folder,
        prefix,
        share);
  }

  Processes(
      Platform platform,
      String transport,
      List<String> command,
      Path home,
      Path folder,
      String prefix,
      ProcessShare share) {
    this.platform = platform;
    this.transport = transport;
    this.command = List.copyOf(command);
    this.home = home;
    this.folder = folder;
    this.prefix = prefix;
    this.share = share;
  }

  /** Sets the run's seed, with which all scripts begin. Call it before any process is started. */
  public synchronized void seed(long ofRun) {
    seed = ofRun;
  }

  /**
   * The model of the first process, which provides a new run's initial parameters.
   *
   * @param layout its tensors
   * @param parameters their values
   * @param config contents of the {@code config.json} saved with the model; empty for none
   */
  public record FirstModel(Layout layout, Float32Vector parameters, String config) {}

  /**
   * Starts the processes of all workers, and asks the first for its model.
   *
   * @param hasValues whether the run has initial values for an optional tensor of that name
   * @throws ProcessFailure if it ends before it joins, or has no tensors
   */
  public FirstModel begin(Predicate<String> hasValues) {
    for (int i = 0; i < share.workers(); i++) {
      start(i);
    }
    JoinedProcess first = join(0);
    synchronized (this) {
      joined.put(0, first);
    }
    Layout layout = first.request().layout(hasValues);
    SharedVectors vectors = first.map(layout, UnaryOperator.identity(), state(0));
    first.ask("write", Map.of("vector", SharedVectors.OUT));
    Float32Vector parameters = Float32Vector.allocate(layout.length());
    parameters.copyFrom(vectors.get(SharedVectors.OUT));
    return new FirstModel(layout, parameters, first.request().config());
  }

  /**
   * After {@link #begin}: lets the first process save the files that belong in each checkpoint, if
   * it has any.
   *
   * @throws ProcessFailure if it cannot
   */
  public void saveFiles(Path into) throws IOException {
    JoinedProcess first;
    synchronized (this) {
      first = joined.get(0);
    }
    if (first != null && first.request().files()) {
      Files.createDirectories(into);
      first.ask("save", Map.of("folder", into.toAbsolutePath().toString()));
    }
  }

  private synchronized StartingProcess start(int index) {
    if (closed) {
      throw ProcessFailure.left("the run is over");
    }
    return starting.computeIfAbsent(
        index,
        i -> {
          StartingProcess process =
              StartingProcess.start(
                  platform, transport, toString(), commandLine(), environment(i), file(i, ".out"));
          LOG.info("started {} for worker {} of this node", process, i);
          return process;
        });
  }

  private List<String> commandLine() {
    return RankLauncher.isIn(command) ? platform.processes().ignoringJobWarning(command) : command;
  }

  private Path file(int index, String suffix) {
    return folder.resolve(prefix + "trainer-" + index + suffix);
  }

  private Map<String, String> environment(int index) {
    Map<String, String> own = new LinkedHashMap<>();
    own.put("ESTAFETTE_INDEX", Integer.toString(index));
    own.put("ESTAFETTE_SEED", Long.toString(seed)); // See python/sitecustomize.py.
    String path = System.getenv("PYTHONPATH");
    String client = home.resolve("python").toAbsolutePath().toString();
    own.put(
        "PYTHONPATH", path == null || path.isEmpty() ? client : client + File.pathSeparator + path);
    own.put("PYTHONUNBUFFERED", "1"); // Keeps a killed process's last lines.
    if (System.getenv("PYTHONHASHSEED") == null) {
      // Otherwise each process would number the elements of a set, such as its classes, in its own
      // way.
      own.put("PYTHONHASHSEED", "0");
    }
    own.putAll(
        RankLauncher.isIn(command)
            ? share.islandEnvironment(index, System.getenv())
            : share.environment(index, System.getenv()));
    return own;
  }

  private JoinedProcess join(int index) {
    StartingProcess process = start(index);
    try {
      return process.join();
    } finally {
      synchronized (this) {
        starting.remove(index, process);
      }
    }
  }

  /**
   * A trainer for a worker. Waits until its process has joined.
   *
   * @param index of the worker at this node
   * @throws ProcessFailure if the process does not join
   */
  public LocalTrainer newTrainer(int index, TrainerPlan plan) {
    JoinedProcess process = null;
    try {
      synchronized (this) {
        process = joined.remove(index);
      }
      if (process == null) {
        process = join(index);
      }
      SharedVectors vectors = process.map(plan.layout(), plan.saved(), state(index));
      LOG.info("{} is training for worker {} of this node", process, index);
      return new ProcessTrainer(process, vectors, plan, state -> saveState(index, state));
    } catch (ProcessFailure e) {
      if (process != null) {
        process.close();
      }
      throw e;
    }
  }

  // Saved state.

  private JsonNode state(int index) {
    try {
      Path file = file(index, ".json");
      return Files.exists(file) ? JSON.readTree(file.toFile()) : JSON.createObjectNode();
    } catch (IOException e) {
      LOG.warn("cannot read the saved state of worker {}'s process: {}", index, e.getMessage());
      return JSON.createObjectNode();
    }
  }

  private void saveState(int index, JsonNode state) {
    Path file = file(index, ".json");
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try {
      Files.write(part, JSON.writeValueAsBytes(state));
      platform.files().replace(part, file);
    } catch (IOException e) {
      LOG.warn("cannot save the state of worker {}'s process: {}", index, e.getMessage());
    }
  }

  /** Kills the processes that have not joined yet, and prevents new ones from starting. */
  public void stopLaunching() {
    List<StartingProcess> left;
    synchronized (this) {
      closed = true;
      left = List.copyOf(starting.values());
    }
    left.forEach(StartingProcess::abort);
  }

  /** Ends the processes that no trainer owns; trainers end their own. */
  @Override
  public void close() {
    stopLaunching();
    List<JoinedProcess> left;
    synchronized (this) {
      left = List.copyOf(joined.values());
      joined.clear();
    }
    left.forEach(JoinedProcess::close);
  }

  @Override
  public String toString() {
    return Secrets.hidden(String.join(" ", command));
  }
}
