package org.estafette.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The modules from the ground up, each with its packages and the modules that it may use. */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
enum MavenModule {
  TOPOLOGY(List.of("topology")),
  NATIVE(List.of("platform", "notice", "cache", "memory", "kernel", "device", "channel")),
  ALGORITHMS(List.of("algorithm", "simulation", "history", "fault"), TOPOLOGY, NATIVE),
  FORMATS(List.of("format"), ALGORITHMS),
  METHODS(List.of("methods"), FORMATS),
  TRAINING(List.of("training"), FORMATS),
  ACTORS(List.of("actor", ""), TRAINING),
  CLI(List.of("cli"), ACTORS),

  STAGES(
      List.of(
          "algorithm.stage",
          "simulation.chain",
          "training.feature.stages",
          "actor.stage",
          "extension.stages"),
      CLI),
  PATHS(
      List.of("algorithm.path", "training.feature.paths", "actor.module", "extension.paths"), CLI),
  CORE_MODELS(List.of("algorithm.train.core", "training.feature.core", "extension.cores"), CLI),
  REGIONS(
      List.of(
          "algorithm.server.region",
          "training.feature.regions",
          "actor.region",
          "extension.regions"),
      CLI),
  PRIVACY(
      List.of(
          "algorithm.privacy",
          "training.feature.privacy",
          "algorithm.server.partial",
          "extension.privacy"),
      TRAINING),
  TABLES_IMAGES(
      List.of(
          "kernel.image",
          "device.image",
          "algorithm.image",
          "algorithm.table",
          "format.data.image",
          "format.data.table",
          "methods.data",
          "methods.flow",
          "methods.format",
          "methods.loss",
          "methods.model",
          "methods.transform",
          "extension.tables"),
      CLI),
  CUDA(List.of("device.cuda", "platform.cuda"), NATIVE, TABLES_IMAGES),
  LIBRARY(List.of(), ACTORS, TABLES_IMAGES, CUDA, STAGES, PATHS, CORE_MODELS, REGIONS, PRIVACY),
  LAB(List.of("lab"), CLI, METHODS, LIBRARY),
  BENCH(List.of("bench"), LAB),
  SYSTEM_TESTS(List.of(), LAB);

  private final List<String> packages;
  private final List<MavenModule> uses;

  /**
   * @param packages below {@code org.estafette}, without those that a later module lists; "" is
   *     that package itself. {@link Rules#ACTORS} tells which packages of {@code actor} are those
   *     of {@code training/}.
   * @param uses it may also use what these use
   */
  MavenModule(List<String> packages, MavenModule... uses) {
    this.packages = packages;
    this.uses = List.of(uses);
  }

  /** The module that a class belongs in, by its package; empty for other people's classes. */
  static Optional<MavenModule> of(JavaClass type) {
    String name = type.getBaseComponentType().getPackageName();
    // Users import ImageDataset and its kin from a package of the core.
    if (type.getBaseComponentType()
        .getName()
        .matches("org\\.estafette\\.algorithm\\.data\\.(Image|Augmentation|ChannelScale).*")) {
      return Optional.of(TABLES_IMAGES);
    }
    // These two drive the decoder's passes, which its package keeps to itself.
    if (type.getBaseComponentType()
        .getName()
        .matches("org\\.estafette\\.algorithm\\.model\\.(DecoderStages|StageModel).*")) {
      return Optional.of(STAGES);
    }
    // A user's model implements HasCore from a package of the core.
    if (type.getBaseComponentType()
        .getName()
        .matches("org\\.estafette\\.algorithm\\.model\\.(Has)?Core.*")) {
      return Optional.of(CORE_MODELS);
    }
    // These read the tokens of a text, which its package keeps to itself.
    if (type.getBaseComponentType()
        .getName()
        .matches("org\\.estafette\\.algorithm\\.data\\.(Routing|RoutedText|Passages).*")) {
      return Optional.of(PATHS);
    }
    Optional<MavenModule> listed =
        Stream.of(values()).filter(m -> m.holds(name)).reduce((_, later) -> later);
    if (listed.filter(MavenModule::isExtension).isPresent()) {
      return listed;
    }
    int rank = Rules.rank(name);
    if (rank >= 0 && rank < Rules.ACTORS.indexOf(Rules.FIRST_WITH_AKKA)) {
      return Optional.of(TRAINING);
    }
    return listed;
  }

  private boolean holds(String name) {
    return packages.stream()
        .anyMatch(p ->
            p.isEmpty()
                ? name.equals("org.estafette")
                : (name + ".").startsWith("org.estafette." + p + "."));
  }

  /** Whether it is one of the modules that build and pass without any extension. */
  boolean isCore() {
    return compareTo(CLI) <= 0;
  }

  boolean isExtension() {
    return !isCore() && compareTo(LIBRARY) < 0;
  }

  String folder() {
    return (isExtension() ? "extensions/" : "") + shortName();
  }

  /** The library has the name that users know from the time when it was one module. */
  String artifact() {
    return "estafette-"
        + switch (this) {
          case ACTORS -> "core";
          case LIBRARY -> "actors";
          default -> shortName();
        };
  }

  private String shortName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  boolean mayUse(MavenModule other) {
    return other == this || uses.stream().anyMatch(m -> m.mayUse(other));
  }

  /** Whether a class was read from this module's build, or from its installed jar. */
  boolean built(JavaClass type) {
    String source = type.getSource().orElseThrow().getUri().toString();
    return source.contains("/" + folder() + "/target/")
        || source.contains("/org/estafette/" + artifact() + "/");
  }
}
