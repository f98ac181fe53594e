package org.estafette.actor.machine;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.Processors;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.model.BaseSettings;
import org.estafette.actor.plan.Circumstance;
import org.estafette.actor.plan.EngineKind;
import org.estafette.actor.plan.Facts;
import org.estafette.actor.plan.Planner;
import org.estafette.actor.python.EnginePython;
import org.estafette.actor.python.Gpus;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.PretrainedProvider;
import org.jspecify.annotations.Nullable;

/**
 * Whether a machine should compute with PyTorch, as far as it can tell without starting it.
 *
 * @param reason for users; empty if the user has chosen, or nothing speaks for PyTorch
 */
public record EngineChoice(Want want, String reason) {
  /** How much PyTorch is wanted. */
  public enum Want {
    NOT,
    /** For a GPU. The built-in engine takes over if PyTorch can use none. */
    FOR_GPU,
    /** Nothing else will do. */
    REQUIRED
  }

  /** The built-in engine, for no particular reason. */
  public static final EngineChoice JAVA = new EngineChoice(Want.NOT, "");

  /**
   * For a run whose workers are not programs of the user.
   *
   * @throws ConfigException if the user has asked for the built-in engine in vain
   */
  public static EngineChoice of(RunConfig config) {
    String text = BaseSettings.architecture(config);
    boolean pretrained =
        !text.isEmpty() && config.model().kind().name().equals(PretrainedProvider.KIND);
    EngineChoice choice;
    try {
      choice = of(config.device(), pretrained ? ModelArchitecture.parse(text) : null);
    } catch (IllegalArgumentException e) {
      return JAVA; // Describing the model says what is wrong with it.
    }
    if (choice.want != Want.FOR_GPU) {
      return choice;
    }
    return Planner.refusals(config, Facts.of(Circumstance.TORCH, Circumstance.OPEN_LENGTH)).stream()
        .filter(refusal -> refusal.concerns(EngineKind.TORCH))
        .findFirst()
        .map(refusal -> new EngineChoice(Want.NOT, "PyTorch is refused: " + refusal.message()))
        .orElse(choice);
  }

  /**
   * For any use of a model.
   *
   * @param pretrained null for a model that is trained from scratch
   * @throws ConfigException if the user has asked for the built-in engine in vain
   */
  public static EngineChoice of(Processors asked, @Nullable ModelArchitecture pretrained) {
    return of(asked, pretrained, () -> !Gpus.forTraining().isEmpty());
  }

  static EngineChoice of(
      Processors asked, @Nullable ModelArchitecture pretrained, BooleanSupplier hasGpu) {
    Optional<String> onlyTorch =
        Optional.ofNullable(pretrained)
            .flatMap(ModelArchitecture::whyNotBuiltIn)
            .or(() ->
                asked.entries().stream()
                    .filter(name -> name.matches("(mps|xpu)(:.*)?"))
                    .findFirst()
                    .map(name -> "the built-in engine lacks the device " + name));
    return switch (asked.engine()) {
      case TORCH -> new EngineChoice(Want.REQUIRED, "");
      case JAVA -> {
        if (onlyTorch.isPresent()) {
          throw new ConfigException(
              "--engine java, but " + onlyTorch.get() + " (expected --engine auto or torch)");
        }
        yield JAVA;
      }
      case AUTO -> {
        if (onlyTorch.isPresent()) {
          yield new EngineChoice(Want.REQUIRED, onlyTorch.get());
        }
        boolean onlyCpu = asked.entries().stream().allMatch("cpu"::equals);
        yield pretrained != null && !onlyCpu && hasGpu.getAsBoolean()
            ? new EngineChoice(Want.FOR_GPU, "this machine has a GPU")
            : JAVA;
      }
    };
  }

  /** Whether PyTorch will probably compute, if anything does. */
  boolean isLikelyTorch() {
    return want == Want.REQUIRED || (want == Want.FOR_GPU && !pythons().usable().isEmpty());
  }

  /**
   * The Pythons that have the engine's libraries. If it is wanted, a terminal offers to get one.
   */
  public EnginePython.Found pythons() {
    EnginePython.Found found = EnginePython.find();
    String why = reason.isEmpty() ? "--engine torch asks for it" : reason;
    return found.usable().isEmpty() && EnginePython.offer(why) ? EnginePython.find() : found;
  }
}
