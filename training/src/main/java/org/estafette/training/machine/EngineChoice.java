package org.estafette.training.machine;

import java.util.List;
import java.util.Optional;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.Planner;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.Gpus;
import org.jspecify.annotations.Nullable;

/**
 * Whether a machine should compute with PyTorch, as far as it can tell without starting it.
 *
 * @param reason for users; empty if the user has chosen, or nothing speaks for PyTorch
 * @param wayOut the options with which the built-in engine would compute, if the settings alone
 *     require PyTorch; otherwise empty
 */
public record EngineChoice(Want want, String reason, String wayOut) {
  public enum Want {
    NOT,
    /** For a GPU. The built-in engine takes over if PyTorch can use none. */
    FOR_GPU,
    /** Nothing else will do. */
    REQUIRED
  }

  /** The built-in engine, for no particular reason. */
  public static final EngineChoice JAVA = new EngineChoice(Want.NOT, "");

  private EngineChoice(Want want, String reason) {
    this(want, reason, "");
  }

  /** For a run without user's programs. Refuses the built-in engine where it cannot do the work. */
  public static EngineChoice of(RunConfig config) {
    String text = BaseSettings.architecture(config);
    boolean pretrained =
        !text.isEmpty() && config.model().kind().name().equals(PretrainedProvider.KIND);
    EngineChoice choice;
    try {
      choice =
          of(
              config.device(),
              pretrained ? ModelArchitecture.parse(text) : null,
              pretrained || isOwnDecoder(config));
    } catch (IllegalArgumentException e) {
      return JAVA; // Describing the model says what is wrong with it.
    }
    return choice.want != Want.FOR_GPU
        ? choice
        : obstacle(config).map(why -> new EngineChoice(Want.NOT, why)).orElse(choice);
  }

  /** Files that ask for neither tuning nor the fastest precision keep the engine that they had. */
  private static boolean isOwnDecoder(RunConfig config) {
    return List.of("gpt", "llama").contains(config.model().kind().name())
        && (config.tuned() || config.device().precision() == null);
  }

  /** Why PyTorch cannot train this run on any device. */
  static Optional<String> obstacle(RunConfig config) {
    return Planner.refusals(config, Facts.of(Circumstance.TORCH, Circumstance.OPEN_LENGTH)).stream()
        .filter(refusal -> refusal.concerns(EngineKind.TORCH))
        .findFirst()
        .map(refusal ->
            (refusal.other() == null ? "a run cannot have " : "PyTorch cannot be used with ")
                + refusal.against(EngineKind.TORCH, config));
  }

  /**
   * For any use of a model.
   *
   * @param pretrained null for a model that is trained from scratch
   * @throws ConfigException if the user has asked for the built-in engine in vain
   */
  public static EngineChoice of(Processors asked, @Nullable ModelArchitecture pretrained) {
    return of(asked, pretrained, pretrained != null);
  }

  private static EngineChoice of(
      Processors asked, @Nullable ModelArchitecture pretrained, boolean suitsGpu) {
    Optional<String> family =
        Optional.ofNullable(pretrained).flatMap(ModelArchitecture::whyNotBuiltIn);
    Optional<String> device =
        asked.entries().stream().filter(name -> name.matches("(mps|xpu)(:.*)?")).findFirst();
    Optional<String> onlyTorch =
        family.or(() -> device.map(name -> "the built-in engine lacks the device " + name));
    // A resumed run may have these settings from another machine.
    String wayOut =
        family.isPresent()
            ? ""
            : (asked.engine() == Processors.Engine.TORCH ? "--engine auto " : "")
                .concat(device.isPresent() ? "--device auto" : "")
                .strip();
    return switch (asked.engine()) {
      case TORCH -> new EngineChoice(Want.REQUIRED, "", wayOut);
      case JAVA -> {
        if (onlyTorch.isPresent()) {
          throw new ConfigException(
              "--engine java, but " + onlyTorch.get() + " (expected --engine auto or torch)");
        }
        yield JAVA;
      }
      case AUTO -> {
        if (onlyTorch.isPresent()) {
          yield new EngineChoice(Want.REQUIRED, onlyTorch.get(), wayOut);
        }
        boolean onlyCpu = asked.entries().stream().allMatch("cpu"::equals);
        yield suitsGpu && !onlyCpu && !Gpus.forTraining().isEmpty()
            ? new EngineChoice(Want.FOR_GPU, "this machine has a GPU")
            : JAVA;
      }
    };
  }

  /** Whether PyTorch will probably compute, if anything does. */
  public boolean isLikelyTorch() {
    return want == Want.REQUIRED || (want == Want.FOR_GPU && !pythons().usable().isEmpty());
  }

  /**
   * The Pythons that have the engine's libraries. If it is wanted, a terminal offers to get one.
   */
  public EnginePython.Found pythons() {
    EnginePython.Found found = EnginePython.find();
    String why = reason.isEmpty() ? "--engine torch asks for it" : reason;
    return found.usable().isEmpty() && EnginePython.offer(why, want == Want.REQUIRED)
        ? EnginePython.find()
        : found;
  }

  /** Why none of these Pythons will do, and what to do; empty if one has the libraries. */
  public Optional<String> whyMissing(EnginePython.Found pythons) {
    String needed = reason.isEmpty() ? "--engine torch" : reason;
    return pythons.usable().isEmpty()
        ? Optional.of(needed + ", but " + pythons.whyNone() + without())
        : Optional.empty();
  }

  /** The end of a refusal: how to do without PyTorch, if that is possible. */
  public String without() {
    return wayOut.isEmpty() ? "" : "; " + wayOut + " runs without PyTorch";
  }
}
