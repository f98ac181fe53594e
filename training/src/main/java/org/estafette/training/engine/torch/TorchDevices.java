package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.estafette.platform.Gpu;
import org.estafette.platform.Platform;
import org.estafette.training.machine.DeviceProof;
import org.estafette.training.machine.ProofModel;
import org.jspecify.annotations.Nullable;

/**
 * The devices on which PyTorch computes for a machine. Each has proved itself, and they are
 * assigned to workers in turn.
 */
public final class TorchDevices implements AutoCloseable {
  /** {@code freeBytes} is what a GPU had free when it was chosen. */
  record Proved(TorchDevice device, long freeBytes) {}

  private final Path python;
  private final String version;
  private final List<Proved> proved;
  private final String reason;
  private final Traces traces;

  /** The process that proved the first device; it has paid for its imports. */
  private final AtomicReference<@Nullable TorchProcess> spare;

  TorchDevices(TorchProcess first, List<Proved> proved, String reason) {
    this.python = first.python();
    this.version =
        first.versions().getOrDefault("torch", "").replaceFirst("^(\\d+\\.\\d+).*", "$1");
    this.proved = List.copyOf(proved);
    this.reason = reason;
    this.traces = new Traces(TorchProof.of(first, proved.getFirst().device()));
    this.spare = new AtomicReference<>(first);
  }

  public int count() {
    return proved.size();
  }

  TorchDevice of(int index) {
    return proved.get(index % count()).device();
  }

  /** The number of GPUs among them. */
  public int gpus() {
    return (int) proved.stream().filter(each -> !each.device().isCpu()).count();
  }

  /** The maker of each GPU among them. */
  List<Gpu.Vendor> vendors() {
    return proved.stream().flatMap(each -> each.device().vendor().stream()).toList();
  }

  /** The bytes that are free on the fullest GPU. */
  public long freeBytes() {
    return proved.stream()
        .filter(each -> !each.device().isCpu())
        .mapToLong(Proved::freeBytes)
        .min()
        .orElse(0);
  }

  /** Whether what the GPUs hold takes main memory. */
  public boolean shareMemory() {
    return of(0).sharesMemory(Platform.current().memory().total().orElse(Long.MAX_VALUE));
  }

  /** Their names, as the key {@code device} takes them. */
  public String names() {
    return proved.stream().map(each -> each.device().name()).collect(Collectors.joining(","));
  }

  /** The name of the GPU with most room, if it has more than another. */
  public Optional<String> roomiest() {
    return proved.stream()
        .max(Comparator.comparingLong(Proved::freeBytes))
        .filter(most -> most.freeBytes() > freeBytes())
        .map(most -> most.device().name());
  }

  /** A process for the device with that index, which the caller closes. */
  TorchProcess process(int index) {
    TorchProcess started = index % count() == 0 ? spare.getAndSet(null) : null;
    return started == null ? new TorchProcess(python) : started;
  }

  /** The speed of the first device. */
  double tokensPerSecond(ProofModel model, int threads) {
    return inFirstProcess(process -> TorchProof.tokensPerSecond(process, of(0), threads, model));
  }

  /** What a model takes on the device where that is most. An older card may lack a precision. */
  MemoryTrace trace(Map<String, Object> request) {
    MemoryTrace most =
        traces.of(request, () -> inFirstProcess(process -> trace(process, of(0), request)));
    Set<String> traced = new HashSet<>(List.of(of(0).kind()));
    for (Proved each : proved) {
      TorchDevice device = each.device();
      if (traced.add(device.kind())) {
        Map<String, Object> there = new HashMap<>(request);
        there.put("kind of device", device.kind());
        MemoryTrace other = traces.of(there, () -> traceAlone(device, request));
        if (other.weights() + other.activations() > most.weights() + most.activations()) {
          most = other;
        }
      }
    }
    return most;
  }

  /** The first process must not hold a second card. */
  private JsonNode traceAlone(TorchDevice device, Map<String, Object> request) {
    try (TorchProcess process = new TorchProcess(python)) {
      return trace(process, device, request);
    }
  }

  private static JsonNode trace(
      TorchProcess process, TorchDevice device, Map<String, Object> request) {
    process.use(device, 1);
    return process.ask(request);
  }

  /** The process is kept for the run. */
  private <T> T inFirstProcess(Function<TorchProcess, T> work) {
    TorchProcess process = process(0);
    try {
      T result = work.apply(process);
      spare.set(process);
      return result;
    } catch (RuntimeException e) {
      process.close();
      throw e;
    }
  }

  /** What computes for so many workers and why, for users. */
  public Map<String, String> facts(int workers) {
    List<TorchDevice> used =
        proved.stream().limit(Math.max(1, workers)).map(Proved::device).toList();
    Map<String, String> facts = new LinkedHashMap<>();
    String names = used.stream().map(TorchDevice::describe).collect(Collectors.joining(", "));
    String precisions =
        used.stream().map(TorchDevice::precision).distinct().collect(Collectors.joining(" and "));
    facts.put(
        "device",
        names + " through PyTorch " + version + ", in " + precisions + "; " + DeviceProof.AGREES);
    if (!reason.isEmpty()) {
      facts.put("engine", "PyTorch, because " + reason);
    }
    return facts;
  }

  @Override
  public void close() {
    TorchProcess unused = spare.getAndSet(null);
    if (unused != null) {
      unused.close();
    }
  }
}
