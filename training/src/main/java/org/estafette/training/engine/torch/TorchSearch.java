package org.estafette.training.engine.torch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.device.ComputePrecision;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.Gpu;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.machine.EngineChoice;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.process.ProcessFailure;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.Gpus;
import org.estafette.training.python.Interpreter;

/**
 * Finds the best Python and devices for PyTorch, by trying them. The first process starts at once,
 * so that its imports run while the caller reads its data.
 */
public final class TorchSearch implements AutoCloseable {
  private static final String INSTALL = "`estafette engine install`";

  private final EngineChoice choice;
  private final Processors asked;
  private final Consumer<Notice> notices;
  private final EnginePython.Found pythons;

  /** Those that may still be tried, the best first. */
  private final List<Interpreter> candidates;

  /** Why devices were passed over, in the order in which they were tried. */
  private final List<String> objections = new ArrayList<>();

  /** The Pythons whose PyTorch sees none of the machine's GPUs. */
  private final List<Interpreter> blind = new ArrayList<>();

  private boolean sawGpu;

  /** Started, and not yet part of a result. */
  private final ProcessSlot process = new ProcessSlot();

  /**
   * @param choice that wants PyTorch
   * @throws ConfigException if the user has named a Python that lacks the libraries
   */
  public TorchSearch(EngineChoice choice, Processors asked, Consumer<Notice> notices) {
    this.choice = choice;
    this.asked = asked;
    this.notices = notices;
    this.pythons = choice.pythons();
    this.candidates = new ArrayList<>(pythons.ranked());
    candidates.stream().findFirst().ifPresent(first -> process.of(first.path()));
  }

  /** Why there is nothing to try, and what to do; empty if PyTorch is installed. */
  public Optional<String> whyMissing() {
    return choice.whyMissing(pythons);
  }

  /**
   * The devices for a model; empty if the {@link #builtIn} engine should take over.
   *
   * @param several whether the caller has use for more than one
   * @throws ConfigException if there are none, and only PyTorch will do
   */
  public Optional<TorchDevices> devices(boolean several) {
    boolean required = choice.want() == EngineChoice.Want.REQUIRED;
    Optional<TorchDevices> found;
    if (!asked.automatic()) {
      found = first(candidates.size(), this::named, several);
      if (found.isPresent()) {
        objections.clear(); // The user has got what was asked for.
      }
    } else {
      // One Python may have a build for the CPU, and the next one for the GPU. Trying each takes
      // seconds.
      found = first(Gpus.forTraining().isEmpty() ? 1 : candidates.size(), this::gpus, several);
      if (!sawGpu) {
        blind.stream().findFirst().ifPresent(python -> objections.add(lacksBuild(python)));
      }
      if (found.isEmpty() && required) {
        found = first(candidates.size(), (_, seen) -> List.of(seen.getLast()), false);
      }
    }
    if (found.isEmpty() && required) {
      throw PlainCause.attach(
          new ConfigException(whyMissing().orElseGet(this::refusal)),
          "the PyTorch engine cannot compute there");
    }
    if (found.isPresent()) {
      TorchDevice first = found.get().of(0);
      caution(first.isCpu() ? "the CPU" : first.name());
      if (asked.automatic()) {
        Gpus.cautionsExcept(found.get().vendors())
            .forEach(caution -> notices.accept(Notice.caution(caution)));
      }
    }
    return found;
  }

  /**
   * Opens the built-in engine's devices after {@link #devices} has found none, and says why.
   *
   * @throws ConfigException if it cannot use those that the user has named either
   */
  public WorkerDevices builtIn(Processors own) {
    close();
    boolean missing = pythons.usable().isEmpty();
    WorkerDevices devices;
    try {
      devices = WorkerDevices.open(own, notices);
    } catch (ConfigException e) {
      throw PlainCause.attach(
          new ConfigException(
              missing
                  ? e.getMessage() + "\n  PyTorch may support this device, but " + pythons.whyNone()
                  : refusal(),
              e),
          "no engine can use the device that it has chosen");
    }
    boolean onCpu = devices.gpus(1).isEmpty();
    if (missing) {
      List<String> gpus = Gpus.forTraining().stream().map(Gpu::describe).distinct().toList();
      String why = ", because PyTorch is not installed; " + INSTALL + " gets it";
      notices.accept(
          onCpu
              ? Notice.caution(
                  "the model runs on the CPU and not on the " + String.join(" or the ", gpus) + why)
              : Notice.note("the built-in engine is used" + why));
    }
    caution(onCpu ? "the CPU" : "the built-in engine");
    return devices;
  }

  private void caution(String instead) {
    objections.stream()
        .map(why -> why.lines().findFirst().orElse(""))
        .distinct()
        .forEach(why -> notices.accept(Notice.caution(why + "; " + instead + " takes over")));
  }

  private String refusal() {
    String why = objections.stream().distinct().collect(Collectors.joining("\n  "));
    if (!asked.automatic() && !asked.entries().equals(List.of("cpu"))) {
      return why + "\n  --device auto takes the best device that works";
    }
    return why + "\n  " + INSTALL + " gets the versions of this release" + choice.without();
  }

  private static String lacksBuild(Interpreter python) {
    boolean named = python.source().equals(EnginePython.VARIABLE);
    String unset = named ? ", if you unset " + EnginePython.VARIABLE : "";
    return Texts.format(
        "the PyTorch of %s cannot use the %s (%s gets the build for it%s)",
        python.path(), Gpus.forTraining().getFirst().describe(), INSTALL, unset);
  }

  /** With the first of so many Pythons that has working devices among those that are wanted. */
  private Optional<TorchDevices> first(
      int most,
      BiFunction<Interpreter, List<TorchDevice>, List<TorchDevice>> wanted,
      boolean several) {
    for (Interpreter python : candidates.stream().limit(most).toList()) {
      try {
        List<TorchDevice> devices =
            wanted.apply(python, process.of(python.path()).devices()).stream()
                .map(each ->
                    asked.precision() == ComputePrecision.FLOAT32
                        ? each.inPrecision(TorchDevice.FLOAT32)
                        : each)
                .toList();
        List<TorchDevices.Proved> proved =
            proved(python.path(), devices, several || !asked.automatic());
        if (!proved.isEmpty() && (asked.automatic() || proved.size() == devices.size())) {
          TorchDevices result =
              new TorchDevices(process.of(python.path()), roomy(proved), choice.reason());
          process.release();
          return Optional.of(result);
        }
      } catch (ProcessFailure e) {
        objections.add("with " + python.path() + ", " + TorchProcess.cause(e));
        candidates.remove(python);
        close();
      }
    }
    return Optional.empty();
  }

  /** The GPUs that are worth training on, the largest first. */
  private List<TorchDevice> gpus(Interpreter python, List<TorchDevice> seen) {
    List<Gpu> worthIt = Gpus.forTraining();
    List<TorchDevice> all = seen.stream().filter(each -> !each.isCpu()).toList();
    List<TorchDevice> cards = all.stream().filter(each -> !each.integrated()).toList();
    // The graphics of most processors are no faster than their cores.
    List<TorchDevice> gpus =
        cards.isEmpty() && worthIt.stream().anyMatch(Gpu::integrated) ? all : cards;
    sawGpu |= !gpus.isEmpty();
    if (gpus.isEmpty() && !worthIt.isEmpty()) {
      blind.add(python);
    }
    return gpus.stream().sorted(Comparator.comparingLong(each -> -each.gigabytes())).toList();
  }

  /** The devices that the user has named; none unless all are there. */
  private List<TorchDevice> named(Interpreter python, List<TorchDevice> seen) {
    List<TorchDevice> named = new ArrayList<>();
    for (String entry : asked.entries()) {
      List<TorchDevice> meant =
          entry.equals("auto")
              ? List.of(seen.getFirst())
              : seen.stream().filter(each -> each.isNamed(entry)).toList();
      if (meant.isEmpty()) {
        objections.add(
            Texts.format(
                "device=%s, but the PyTorch of %s has only %s",
                entry,
                python.path(),
                seen.stream().map(TorchDevice::name).collect(Collectors.joining(", "))));
        return List.of();
      }
      named.addAll(meant);
    }
    return named.stream().distinct().toList();
  }

  private List<TorchDevices.Proved> proved(Path python, List<TorchDevice> devices, boolean all) {
    List<TorchDevices.Proved> proved = new ArrayList<>();
    for (TorchDevice device : devices) {
      if (proved.isEmpty()) {
        prove(() -> process.of(python), device).ifPresentOrElse(proved::add, this::close);
      } else if (all) {
        // A process keeps some memory on every GPU that it has touched.
        try (ProcessSlot other = new ProcessSlot()) {
          prove(() -> other.of(python), device).ifPresent(proved::add);
        }
      }
    }
    return proved;
  }

  private Optional<TorchDevices.Proved> prove(Supplier<TorchProcess> with, TorchDevice device) {
    DeviceSettings found = DeviceSettings.find(with, device);
    if (found.proved().isEmpty()) {
      found.faults().stream().findFirst().ifPresent(objections::add);
    } else {
      String instead = "; it computes in " + found.proved().get().device().precision();
      found.faults().forEach(fault -> notices.accept(Notice.caution(fault + instead)));
    }
    return found.proved();
  }

  /** All workers of a machine get the same sizes, so a small GPU would hold the others back. */
  private List<TorchDevices.Proved> roomy(List<TorchDevices.Proved> proved) {
    long most = proved.stream().mapToLong(TorchDevices.Proved::freeBytes).max().orElse(0);
    List<TorchDevices.Proved> kept = new ArrayList<>();
    for (TorchDevices.Proved each : proved) {
      if (!asked.automatic() || 2 * each.freeBytes() >= most) {
        kept.add(each);
      } else {
        notices.accept(
            Notice.caution(
                each.device().inWords()
                    + " is not used, because another GPU has over twice as much free memory; a node"
                    + " of its own can use it, with --device "
                    + each.device().name()));
      }
    }
    return kept;
  }

  /** Ends the process that no result has taken over. */
  @Override
  public void close() {
    process.close();
  }
}
