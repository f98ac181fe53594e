package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.device.DeviceMemoryException;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.process.EngineProcess;
import org.estafette.training.process.ProcessFailure;
import org.estafette.training.python.EngineCode;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One process of the engine, and the requests that it knows; see {@code server.py}. Not
 * thread-safe.
 */
final class TorchProcess implements AutoCloseable {
  /**
   * What loading a model has shown.
   *
   * @param unused the tensors that the model has no use for
   * @param slowPaths a sentence for users about each fused kernel that it lacks
   */
  record Built(List<String> unused, List<String> slowPaths) {}

  private static final String UNSUPPORTED = "the PyTorch engine cannot compute this model";
  private static final Logger LOG = LoggerFactory.getLogger(TorchProcess.class);

  private final Path python;
  private final EngineProcess process;

  /** Starts it, without waiting for its imports. */
  TorchProcess(Path python) {
    this.python = python;
    this.process = EngineCode.start(python);
  }

  Path python() {
    return python;
  }

  /** The versions of Python and the libraries; a {@link ProcessFailure} if an import fails. */
  Map<String, String> versions() {
    Map<String, String> versions = new TreeMap<>();
    greeting()
        .path("versions")
        .properties()
        .forEach(each -> versions.put(each.getKey(), each.getValue().asText()));
    return versions;
  }

  /** The devices, with the CPU last. The precision of a GPU is still open. */
  List<TorchDevice> devices() {
    return greeting().path("devices").valueStream().map(TorchDevice::of).toList();
  }

  private JsonNode greeting() {
    JsonNode greeting = process.greeting();
    if (greeting.has("error")) {
      throw process.giveUp("cannot import its libraries");
    }
    return greeting;
  }

  /** Drops the process's model and replicas, selects a device, and returns a GPU's free bytes. */
  long use(TorchDevice device, int threads) {
    Map<String, Object> request = requestFor("use", device);
    request.put("threads", threads);
    return ask(request).path("free").asLong();
  }

  /** Has it drop its model, and go on with safer settings of its device. Its replicas stay. */
  JsonNode fallBack(TorchDevice safer) {
    return ask(requestFor("fall_back", safer));
  }

  private static Map<String, Object> requestFor(String op, TorchDevice device) {
    Map<String, Object> request = new HashMap<>(Map.of("op", op, "device", device.name()));
    request.put("precision", device.precision());
    request.put("options", device.options());
    return request;
  }

  /** Replaces the process's model and keeps its replicas. A null base trains all weights. */
  Built build(Recipe recipe, @Nullable StoredWeights base, Passes passes) {
    JsonNode built = ask(recipe.request(base == null ? List.of() : base.layout().tensors()));
    int group = 0;
    for (JsonNode names : built.path("wanted")) {
      freeze(group++, Objects.requireNonNull(base), texts(names));
    }
    JsonNode completed =
        ask(Map.of("op", "complete", "tokens", passes.tokens(), "recomputes", passes.recompute()));
    return new Built(texts(built.path("unused")), texts(completed.path("slow_paths")));
  }

  static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }

  private void freeze(int group, StoredWeights base, List<String> names) {
    List<StoredMatrix> matrices = names.stream().map(base::get).toList();
    List<Map<String, ?>> tensors = new ArrayList<>();
    for (String name : names) {
      String format = base.get(name).format().toString();
      tensors.add(Map.of("shape", base.layout().get(name).shape(), "format", format));
    }
    ask(
        Map.of("op", "freeze", "group", group, "tensors", tensors),
        matrices.stream().map(StoredMatrix::bytes).toList(),
        MemorySegment.NULL);
    matrices.forEach(StoredMatrix::release); // The process has its own copy now.
  }

  /** The most that it has held on its GPU. */
  long peakBytes() {
    return ask(Map.of("op", "peak")).path("peak").asLong();
  }

  /** The cost of q4_0, as {@code timing.py} measures it; NaN if the device is full. */
  double expansionTokens() {
    try {
      return ask(Map.of("op", "time_expansion")).path("tokens").asDouble();
    } catch (DeviceMemoryException e) {
      return Double.NaN;
    }
  }

  JsonNode ask(Map<String, ?> request) {
    return ask(request, List.of(), MemorySegment.NULL);
  }

  /**
   * As {@link EngineProcess#ask}.
   *
   * @throws DeviceMemoryException if the device has too little memory; the process lives on
   * @throws ConfigException if it cannot compute the model
   * @throws ProcessFailure after any other fault, which may have left the device unusable
   */
  JsonNode ask(Map<String, ?> request, List<MemorySegment> data, MemorySegment into) {
    JsonNode answer = process.ask(request, data, into);
    if (!answer.has("error")) {
      return answer;
    }
    String error = answer.path("error").asText();
    LOG.debug("the PyTorch engine cannot do {}: {}", request.get("op"), error);
    String line = error.lines().findFirst().orElse("");
    throw switch (answer.path("kind").asText()) {
      case "memory" -> new DeviceMemoryException(line);
      case "unsupported" ->
          PlainCause.attach(new ConfigException(UNSUPPORTED + ": " + line), UNSUPPORTED);
      default -> process.giveUp("has failed: " + line);
    };
  }

  /** A failure's message without the process id, so that a second search gets the same words. */
  static String cause(RuntimeException e) {
    return String.valueOf(e.getMessage()).replaceFirst(" \\(pid \\d+\\)", "");
  }

  void worked() {
    process.worked();
  }

  boolean hasFailed() {
    return process.hasFailed();
  }

  @Override
  public void close() {
    process.close();
  }
}
