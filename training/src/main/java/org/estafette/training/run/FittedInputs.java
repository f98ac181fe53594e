package org.estafette.training.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.torch.TorchDevices;
import org.estafette.training.machine.UnusedGpus;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.Placement;

/**
 * A run's inputs on the best device into which the run fits, and how it fits. If {@code auto} has
 * chosen a GPU that is too small with every saving, all is opened and planned again on the next
 * device, so this holds for any engine.
 */
public record FittedInputs(RunInputs inputs, MachinePlan machine) implements AutoCloseable {
  private static final UnaryOperator<RunConfig> BUILT_IN = with("engine", "java");

  /** Opens the inputs. It may be called several times, so it should give each notice once. */
  @FunctionalInterface
  public interface Opener {
    /** {@code device} must be applied to the configuration whenever that is read. */
    RunInputs open(UnaryOperator<RunConfig> device) throws UnreadableDataException;
  }

  /**
   * @param remote see {@link MachinePlanner#fit}
   * @throws ConfigException if the run does not fit, with what would
   */
  public static FittedInputs open(Opener opener, Placement placement, boolean remote)
      throws UnreadableDataException {
    return onBestDevice(orWithoutOverlap(opener, placement, remote), placement, remote);
  }

  /** If memory is short, a synchronous run gives up overlap before it gives up its best device. */
  private static Opener orWithoutOverlap(Opener opener, Placement placement, boolean remote) {
    return device -> {
      try (RunInputs inputs = opener.open(device)) {
        if (!mayDropOverlap(inputs.plan().config())
            || MachinePlanner.here(inputs, placement).fitsAsAsked(remote)) {
          inputs.retain();
          return inputs;
        }
        String saving = "is short, so the workers here do not train during exchanges";
        inputs.notices().accept(Notice.of(Label.MEMORY, saving));
      }
      return opener.open(config -> with("exchange.overlap", "false").apply(device.apply(config)));
    };
  }

  private static FittedInputs onBestDevice(Opener opener, Placement placement, boolean remote)
      throws UnreadableDataException {
    String shortage;
    boolean builtInWouldDo;
    List<UnaryOperator<RunConfig>> others = new ArrayList<>();
    try (RunInputs first = opener.open(UnaryOperator.identity())) {
      MachinePlanner planner = MachinePlanner.here(first, placement);
      TorchDevices torch = first.engine().torch();
      builtInWouldDo = torch != null && first.engine().optional();
      Optional<String> lack = planner.shortageOfGpu(remote);
      if (lack.isEmpty() && !(builtInWouldDo && !planner.fitsAsAsked(remote))) {
        if (placement.workers().count() > 0) {
          UnusedGpus.cautions(first.devices(), first.plan().config()).forEach(first.notices());
        }
        return kept(first, planner.fit(remote));
      }
      if (!first.plan().config().device().automatic()) {
        return onNamedGpu(first, planner, remote);
      }
      shortage = lack.orElse("the main memory is too small for PyTorch");
      Optional<String> roomier = torch == null ? first.devices().roomierGpu() : torch.roomiest();
      roomier.ifPresent(name -> others.add(with("device", name)));
      if (builtInWouldDo) {
        others.add(BUILT_IN);
      }
      others.add(with("device", "cpu"));
    }
    for (UnaryOperator<RunConfig> other : others) {
      try (RunInputs inputs = opener.open(other)) {
        MachinePlanner planner = MachinePlanner.here(inputs, placement);
        if (planner.fitsAsAsked(remote)) {
          String instead = inputs.engine().describe();
          inputs.notices().accept(Notice.caution(shortage + ", so the run computes on " + instead));
          return kept(inputs, planner.fit(remote));
        }
      } catch (ConfigException e) {
        // What the first device lacks is the better explanation.
      }
    }
    if (builtInWouldDo) {
      // Only the built-in engine can host a part of the model.
      try (RunInputs inputs = opener.open(BUILT_IN)) {
        return kept(inputs, MachinePlanner.fit(inputs, placement, remote));
      } catch (ConfigException e) {
        if (!placement.server() && e.getCause() instanceof MemoryPlan.Shortage s && s.partFits()) {
          throw e;
        }
      }
    }
    // No device fits the run as it was asked for, so it fits in another way or is refused here.
    try (RunInputs first = opener.open(UnaryOperator.identity())) {
      return kept(first, MachinePlanner.fit(first, placement, remote));
    }
  }

  /**
   * Opens inputs as tuning has chosen them, or with {@linkplain OtherFit#leaner leaner} settings if
   * memory may be too short for that.
   *
   * @param leaner opens them with those settings
   */
  public static Opener orLeaner(
      Opener tuned, Function<Settings, Opener> leaner, Placement placement) {
    return device -> {
      Optional<Settings> instead;
      try (RunInputs inputs = tuned.open(device)) {
        instead = MachinePlanner.here(inputs, placement).leaner();
        if (instead.isEmpty()) {
          inputs.retain();
          return inputs;
        }
      }
      return leaner.apply(instead.get()).open(device);
    };
  }

  /** Only with the codec {@code auto} can a worker tell its server that it does not overlap. */
  private static boolean mayDropOverlap(RunConfig config) {
    ExchangeSection exchange = config.exchange();
    return config.synchronous()
        && exchange.overlap() == ExchangeSection.Overlap.AUTO
        && exchange.codec().name().equals("auto");
  }

  /** Sets a key without recording it, because a resumed run examines its machine again. */
  private static UnaryOperator<RunConfig> with(String key, String text) {
    return config ->
        config.with(
            Settings.NONE.withTemporary(
                key, text, "the run does not fit into the memory of the first choice"));
  }

  private static FittedInputs onNamedGpu(RunInputs inputs, MachinePlanner planner, boolean remote) {
    try {
      return kept(inputs, planner.fit(remote));
    } catch (ConfigException e) {
      throw new ConfigException(
          e.getMessage() + "; --device cpu uses the main memory instead",
          e.getCause() == null ? e : e.getCause());
    }
  }

  private static FittedInputs kept(RunInputs inputs, MachinePlan machine) {
    inputs.retain();
    return new FittedInputs(inputs, machine);
  }

  @Override
  public void close() {
    inputs.close();
  }
}
