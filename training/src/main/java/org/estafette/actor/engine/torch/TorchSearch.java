package org.estafette.actor.engine.torch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.Processors;
import org.estafette.actor.machine.DeviceProof;
import org.estafette.actor.machine.EngineChoice;
import org.estafette.actor.process.ProcessFailure;
import org.estafette.actor.python.EnginePython;
import org.estafette.actor.python.Gpus;
import org.estafette.actor.python.Interpreter;
import org.estafette.device.DeviceMemoryException;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.platform.Gpu;
import org.jspecify.annotations.Nullable;

/**
 * Finds the best Python and devices for PyTorch, by trying them. The first process starts at once,
 * so that its imports run while the caller reads its data.
 */
public final class TorchSearch implements AutoCloseable {
  private final EngineChoice choice;
  private final Processors asked;
  private final Consumer<String> notices;
  private final EnginePython.Found pythons;

  /** Why devices were passed over, in the order in which they were tried. */
  private final List<String> objections = new ArrayList<>();

  /** Started, and not yet part of a result. */
  private @Nullable TorchProcess process;

  /**
   * @param choice that wants PyTorch
   * @throws ConfigException if the user has named a Python that lacks the libraries
   */
  public TorchSearch(EngineChoice choice, Processors asked, Consumer<String> notices) {
    this.choice = choice;
    this.asked = asked;
    this.notices = notices;
    this.pythons = choice.pythons();
    pythons.usable().stream().findFirst().ifPresent(first -> processOf(first.path()));
  }

  /** A model's {@code model_type}. */
  public static String familyOf(ModelArchitecture form) {
    return String.valueOf(form.content().get("model_type"));
  }

  /** Why there is nothing to try, and what to do; empty if PyTorch is installed. */
  public Optional<String> whyMissing() {
    String needed = choice.reason().isEmpty() ? "--engine torch" : choice.reason();
    return pythons.usable().isEmpty()
        ? Optional.of(needed + ", but " + pythons.whyNone())
        : Optional.empty();
  }

  /**
   * The devices for a model; empty if the built-in engine should take over.
   *
   * @param family its {@code model_type}
   * @throws ConfigException if there are none, and only PyTorch will do
   */
  public Optional<TorchDevices> devices(String family) {
    boolean required = choice.want() == EngineChoice.Want.REQUIRED;
    Optional<TorchDevices> found = Optional.empty();
    if (!asked.automatic()) {
      found = first(pythons.usable(), this::named, family);
    } else {
      // One Python may have a build for the CPU, and the next one for the GPU. Trying each takes
      // seconds.
      List<Interpreter> all = pythons.usable();
      found =
          first(
              Gpus.forTraining().isEmpty() ? all.stream().limit(1).toList() : all,
              this::gpus,
              family);
      if (found.isEmpty() && required) {
        found = first(all, seen -> List.of(seen.getLast()), family);
      }
    }
    if (found.isEmpty() && required) {
      throw new ConfigException(
          whyMissing()
              .orElseGet(
                  () -> String.join("\n  ", objections.stream().distinct().toList()) + remedy()));
    }
    String instead =
        found
            .map(devices -> devices.gpus() == 0 ? "the CPU" : devices.of(0).name())
            .orElse("the built-in engine");
    objections.stream()
        .distinct()
        .forEach(why ->
            notices.accept(
                "caution   "
                    + why.lines().findFirst().orElse("")
                    + "; "
                    + instead
                    + " takes over"));
    if (found.isPresent() && asked.automatic()) {
      Gpus.cautions().forEach(caution -> notices.accept("caution   " + caution));
    }
    return found;
  }

  private String remedy() {
    return asked.automatic() || asked.entries().contains("cpu")
        ? "\n  `estafette engine install` gets an engine that is known to work"
        : "; --device cpu computes without it";
  }

  /** With the first Python that has working devices among those that are wanted. */
  private Optional<TorchDevices> first(
      List<Interpreter> candidates, UnaryOperator<List<TorchDevice>> wanted, String family) {
    for (Interpreter python : candidates) {
      try {
        List<TorchDevice> devices =
            wanted.apply(processOf(python.path()).devices()).stream()
                .map(each -> each.inPrecision(asked.precision(), family))
                .toList();
        List<TorchDevices.Proved> proved = proved(python.path(), devices);
        if (!proved.isEmpty() && (asked.automatic() || proved.size() == devices.size())) {
          TorchDevices result =
              new TorchDevices(processOf(python.path()), roomy(proved), choice.reason());
          process = null;
          return Optional.of(result);
        }
      } catch (ProcessFailure e) {
        objections.add("with " + python.path() + ", " + e.getMessage());
        close();
      }
    }
    return Optional.empty();
  }

  /** The GPUs that are worth training on. */
  private List<TorchDevice> gpus(List<TorchDevice> seen) {
    List<Gpu> worthIt = Gpus.forTraining();
    List<TorchDevice> gpus = seen.stream().filter(each -> !each.isCpu()).toList();
    List<TorchDevice> cards = gpus.stream().filter(each -> !each.integrated()).toList();
    if (gpus.isEmpty() && !worthIt.isEmpty()) {
      objections.add(
          "the PyTorch of "
              + Objects.requireNonNull(process).python()
              + " cannot use the "
              + worthIt.getFirst().describe()
              + " (`estafette engine install` gets the build for it)");
    }
    return cards.isEmpty() && !worthIt.isEmpty() ? gpus : cards;
  }

  /** The devices that the user has named; none unless all are there. */
  private List<TorchDevice> named(List<TorchDevice> seen) {
    List<TorchDevice> named = new ArrayList<>();
    for (String entry : asked.entries()) {
      List<TorchDevice> meant =
          entry.equals("auto")
              ? List.of(seen.getFirst())
              : seen.stream().filter(each -> each.isNamed(entry)).toList();
      if (meant.isEmpty()) {
        objections.add(
            "device="
                + entry
                + ", but the PyTorch of "
                + Objects.requireNonNull(process).python()
                + " has only "
                + seen.stream().map(TorchDevice::name).collect(Collectors.joining(", ")));
        return List.of();
      }
      named.addAll(meant);
    }
    return named.stream().distinct().toList();
  }

  private List<TorchDevices.Proved> proved(Path python, List<TorchDevice> devices) {
    List<TorchDevices.Proved> proved = new ArrayList<>();
    for (TorchDevice device : devices) {
      if (!proved.isEmpty()) {
        // A process keeps some memory on every GPU that it has touched.
        try (TorchProcess other = new TorchProcess(python)) {
          prove(other, device).ifPresent(proved::add);
        }
        continue;
      }
      prove(processOf(python), device).ifPresentOrElse(proved::add, this::close);
    }
    return proved;
  }

  private Optional<TorchDevices.Proved> prove(TorchProcess with, TorchDevice device) {
    String what = (device.isCpu() ? "the CPU" : "the " + device.describe()) + " through PyTorch ";
    try {
      long free = with.use(device, 1);
      DeviceProof.Verdict verdict = TorchProof.of(with, device).verdict();
      if (verdict.agrees()) {
        return Optional.of(new TorchDevices.Proved(device, free));
      }
      objections.add(what + verdict.sentence());
    } catch (ProcessFailure | DeviceMemoryException | ConfigException e) {
      objections.add(what + "cannot compute: " + e.getMessage());
    }
    return Optional.empty();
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
            "caution   the "
                + each.device().describe()
                + " is not used, because another GPU has over twice as much free memory; a node of"
                + " its own can use it, with --device "
                + each.device().name());
      }
    }
    return kept;
  }

  private TorchProcess processOf(Path python) {
    TorchProcess started = process;
    if (started == null || !started.python().equals(python)) {
      close();
      started = new TorchProcess(python);
      process = started;
    }
    return started;
  }

  /** Ends the process that no result has taken over. */
  @Override
  public void close() {
    if (process != null) {
      process.close();
      process = null;
    }
  }
}
