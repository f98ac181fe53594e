package org.estafette.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethodWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.estafette.training.config.section.ModelSection;

/** The architecture rules, by name. */
final class Rules {
  private static final DescribedPredicate<JavaClass> PURE =
      resideInAnyPackage(
              "org.estafette.topology..",
              "org.estafette.algorithm..",
              "org.estafette.methods..",
              "org.estafette.simulation..",
              "org.estafette.history..",
              "org.estafette.fault..",
              "org.estafette.lab.quadratic..",
              "org.estafette.lab.experiment..",
              "org.estafette.lab.history..",
              "org.estafette.lab.chaos..")
          .and(not(resideInAPackage("org.estafette.methods.format..")));
  private static final String[] NATIVE = {
    "org.estafette.platform..",
    "org.estafette.notice..",
    "org.estafette.cache..",
    "org.estafette.memory..",
    "org.estafette.kernel..",
    "org.estafette.device..",
    "org.estafette.channel.."
  };
  private static final String[] ORDERED = {
    "org.estafette.training..", "org.estafette.actor..", "org.estafette.cli.."
  };
  private static final String SERVER = "org.estafette.algorithm.server..";
  private static final String PATHS = "org.estafette.algorithm.path..";
  private static final Set<String> CLOCKS =
      Set.of("java.lang.System.nanoTime", "java.lang.System.currentTimeMillis");
  private static final Set<String> TIME_TYPES =
      Set.of(
          "java.time.Clock",
          "java.time.Instant",
          "java.time.LocalDate",
          "java.time.LocalDateTime",
          "java.time.LocalTime",
          "java.time.OffsetDateTime",
          "java.time.ZonedDateTime");

  /** Methods that use the default locale unless given one. */
  private static final Map<String, Set<String>> FORMATTERS =
      Map.of(
          "java.lang.String",
          Set.of("format", "formatted", "toLowerCase", "toUpperCase"),
          "java.io.PrintStream",
          Set.of("format", "printf"),
          "java.io.PrintWriter",
          Set.of("format", "printf"),
          "java.time.format.DateTimeFormatter",
          Set.of("ofPattern"),
          "java.util.Formatter",
          Set.of("<init>"),
          "java.text.DecimalFormat",
          Set.of("<init>"),
          "java.text.SimpleDateFormat",
          Set.of("<init>"),
          "java.text.NumberFormat",
          Set.of("getInstance", "getNumberInstance", "getIntegerInstance", "getPercentInstance"));

  /** The first package of {@code actors/}; those before it are in {@code training/}. */
  static final String FIRST_WITH_AKKA = "mailbox";

  /**
   * The packages of {@code training/}, {@code actors/} and {@code cli/}, from the ground up: each
   * may use those before it and none after it. A package that is not listed counts as its parent.
   */
  static final List<String> ACTORS =
      List.of(
          // Parts of a run, independent of nodes.
          "text",
          "config",
          "data",
          "record",
          "security",
          "invitation",
          "fault",
          "wire",
          "checkpoint",
          "record.tensorboard",
          "history",
          "monitor",
          "process",
          "method",
          "plan",
          "feed",
          "migration.folder",
          "migration.reading",
          "python",
          "model",
          "score",
          "reward",
          "machine",
          "engine",
          "exchange",
          "memory",
          "feature.core",
          "feature.paths",
          "feature.regions",
          "run",
          "feature.privacy",
          "validation",
          "files",
          "feature.stages",
          "transport",
          // Runs in virtual time.
          "simulation",
          // Searches over many runs.
          "sweep",
          // Nodes, and the actors on them.
          FIRST_WITH_AKKA,
          "discovery",
          "https",
          "protocol",
          "control",
          "host",
          "worker",
          "server",
          "module",
          "region",
          "stage",
          "gateway",
          "chaos",
          "manage",
          "cluster",
          "session",
          "log",
          // The command line.
          "cli.progress",
          "cli.client",
          "cli.job",
          "cli.process",
          "cli.topology",
          "cli.print",
          "cli.options",
          "cli.setup",
          "cli.node",
          "cli.train",
          "cli.data",
          "cli.manage",
          "cli.model",
          "cli");

  static final String BEHIND_PLATFORM = "only the platform knows the operating system";

  private Rules() {}

  static Map<String, ArchRule> all() {
    Map<String, ArchRule> rules = new LinkedHashMap<>();
    rules.put(
        "every package is in its module",
        classes().that().resideInAPackage("org.estafette..").should(new InItsModule()));
    rules.put(
        "modules use only those below them",
        classes().that().resideInAPackage("org.estafette..").should(new OnlyModulesBelow()));
    rules.put(
        "the product finds research methods only as services",
        noClasses()
            .that(not(in(MavenModule.METHODS, MavenModule.LAB, MavenModule.BENCH)))
            .should()
            .dependOnClassesThat(in(MavenModule.METHODS)));
    rules.put(
        "the core names no extension",
        noClasses()
            .that(in(MavenModule::isCore, "the core"))
            .should()
            .dependOnClassesThat(in(MavenModule::isExtension, "an extension")));
    rules.put(
        "packages have no cycles",
        slices().matching("org.estafette.(**)").should().beFreeOfCycles());
    rules.put(
        "servers and trainers know nothing of paths",
        noClasses()
            .that()
            .resideInAnyPackage(SERVER, "org.estafette.algorithm.train..")
            .should()
            .dependOnClassesThat(resideInAPackage(PATHS)));
    rules.put(
        "algorithms know no thread, socket, file or logger",
        noClasses()
            .that(PURE)
            .should()
            .dependOnClassesThat(
                resideInAnyPackage(
                        "java.net..", "java.nio.file..", "java.nio.channels..", "org.slf4j..")
                    .or(resideInAPackage("java.util.logging.."))
                    .or(named("java.lang.Thread", "java.lang.System$Logger", "java.io.File"))
                    .or(named("java.util.concurrent.Executors"))));
    rules.put(
        "algorithms read no clock",
        noClasses()
            .that(PURE)
            .should(callMethodWhere(describe("reads a clock", Rules::readsClock))));
    rules.put(
        "algorithms use no unseeded randomness",
        noClasses()
            .that(PURE)
            .should(callMethodWhere(describe("draws unseeded", Rules::drawsUnseeded)))
            .orShould(
                ArchConditions.callConstructorWhere(
                    describe("is an unseeded source", Rules::isUnseeded))));
    rules.put(
        "algorithms and native packages know nothing of actors",
        noClasses()
            .that(PURE.or(resideInAnyPackage(NATIVE)))
            .should()
            .dependOnClassesThat(resideInAnyPackage(ORDERED)));
    rules.put(
        "native packages know nothing of algorithms",
        noClasses().that().resideInAnyPackage(NATIVE).should().dependOnClassesThat(PURE));
    rules.put(
        "algorithms know nothing of the channel",
        noClasses()
            .that(PURE)
            .should()
            .dependOnClassesThat(resideInAPackage("org.estafette.channel..")));
    rules.put(
        "formats know no run and no HOCON",
        noClasses()
            .that()
            .resideInAnyPackage("org.estafette.format..", "org.estafette.methods.format..")
            .should()
            .dependOnClassesThat(
                resideInAnyPackage(
                    "org.estafette.training..",
                    "org.estafette.actor..",
                    "org.estafette.channel..",
                    "org.estafette.simulation..",
                    "com.typesafe.config..")));
    rules.put(
        "algorithms and native packages know nothing of formats",
        noClasses()
            .that(PURE.or(resideInAnyPackage(NATIVE)))
            .should()
            .dependOnClassesThat(resideInAPackage("org.estafette.format..")));
    rules.put(
        "only actors know Akka",
        noClasses()
            .that(
                not(
                    in(MavenModule.ACTORS, MavenModule.BENCH)
                        .or(
                            resideInAnyPackage(
                                "org.estafette.actor..", "org.estafette.extension.."))))
            .should()
            .dependOnClassesThat(resideInAnyPackage("akka..", "scala..")));
    rules.put(
        "only the channel knows Aeron",
        onlyIn(
            resideInAnyPackage("io.aeron.."), "org.estafette.channel..", "org.estafette.bench.."));
    rules.put(
        "only native packages reach into native libraries",
        noClasses()
            .that(
                resideInAPackage("org.estafette..")
                    .and(not(resideInAnyPackage(NATIVE)))
                    .and(not(resideInAPackage("org.estafette.bench.."))))
            .should()
            .dependOnClassesThat(
                resideInAnyPackage("org.bytedeco..", "jdk.incubator.vector..")
                    .or(named("java.lang.foreign.Linker", "java.lang.foreign.SymbolLookup"))));
    rules.put(
        BEHIND_PLATFORM,
        classes()
            .that(
                resideInAPackage("org.estafette..")
                    .and(
                        not(
                            resideInAnyPackage(
                                "org.estafette.platform..", "org.estafette.bench.."))))
            .should(new OnEverySystem()));
    rules.put(
        "the platform knows nothing else of ours",
        noClasses()
            .that()
            .resideInAPackage("org.estafette.platform..")
            .should()
            .dependOnClassesThat(
                resideInAPackage("org.estafette..")
                    .and(not(resideInAPackage("org.estafette.platform..")))));
    rules.put(
        "only its extension knows CUDA",
        onlyIn(
            resideInAnyPackage("org.estafette.device.cuda..", "org.estafette.platform.cuda.."),
            "org.estafette.device.cuda..",
            "org.estafette.platform.cuda..",
            "org.estafette.bench.."));
    rules.put(
        "packages of actors use only those before them",
        classes().that().resideInAnyPackage(ORDERED).should(new OnlyThoseBefore()));
    rules.put(
        "only the planner and the model ask whether a program has the model",
        onlyCalledIn(ModelSection.class, "external", List.of("model")));
    rules.put(
        "the product knows nothing of the lab",
        onlyIn(
            resideInAnyPackage("org.estafette.lab.."),
            "org.estafette.lab..",
            "org.estafette.bench.."));
    rules.put(
        "only commands know the command line",
        onlyIn(
            resideInAnyPackage("org.estafette.cli..", "org.estafette.lab.cli.."),
            "org.estafette.cli..",
            "org.estafette.lab.cli..",
            "org.estafette.extension..",
            "org.estafette.bench.."));
    rules.put(
        "text does not depend on the locale",
        noClasses()
            .that(
                resideInAPackage("org.estafette..")
                    .and(not(resideInAPackage("org.estafette.bench.."))))
            .should(
                callMethodWhere(
                    describe("formats without a Locale", Rules::formatsByDefaultLocale)))
            .orShould(
                ArchConditions.callConstructorWhere(
                    describe("formats without a Locale", Rules::formatsByDefaultLocale))));
    rules.put(
        "nothing knows the benchmarks",
        onlyIn(resideInAnyPackage("org.estafette.bench.."), "org.estafette.bench.."));
    rules.put(
        "every package says what it is for",
        classes().that().resideInAPackage("org.estafette..").should(new DescribedPackage()));
    return rules;
  }

  /** Index of a package in {@link #ACTORS}; −1 for one that has no place there. */
  static int rank(String packageName) {
    String prefix = "org.estafette.actor.";
    String name = packageName.replaceFirst("^org\\.estafette\\.(training\\.|(?=cli\\b))", prefix);
    if (name.equals(prefix + "migration")) {
      // It stands between config and its subpackages, which the rule against cycles enforces.
      name = prefix + "config";
    }
    while (name.startsWith(prefix)) {
      int at = ACTORS.indexOf(name.substring(prefix.length()));
      if (at >= 0) {
        return at;
      }
      name = name.substring(0, name.lastIndexOf('.'));
    }
    return -1;
  }

  private static ArchRule onlyIn(DescribedPredicate<JavaClass> what, String... packages) {
    return noClasses()
        .that(resideInAPackage("org.estafette..").and(not(resideInAnyPackage(packages))))
        .should()
        .dependOnClassesThat(what);
  }

  private static DescribedPredicate<JavaClass> in(MavenModule... modules) {
    List<MavenModule> all = List.of(modules);
    return in(all::contains, all.toString());
  }

  private static DescribedPredicate<JavaClass> in(Predicate<MavenModule> modules, String name) {
    return describe("in " + name, c -> MavenModule.of(c).filter(modules).isPresent());
  }

  /** Apart from these packages, only the configuration and the planner call it. */
  private static ArchRule onlyCalledIn(Class<?> owner, String method, List<String> folders) {
    String[] allowed =
        Stream.concat(Stream.of("config", "config.section", "plan"), folders.stream())
            .flatMap(folder ->
                Stream.of("org.estafette.training." + folder, "org.estafette.actor." + folder))
            .toArray(String[]::new);
    return noClasses()
        .that(not(resideInAnyPackage(allowed)))
        .should()
        .accessTargetWhere(
            describe(
                "is " + owner.getSimpleName() + "." + method,
                (JavaAccess<?> access) -> target(access).equals(owner.getName() + "." + method)));
  }

  private static DescribedPredicate<JavaClass> named(String... names) {
    Set<String> all = Set.of(names);
    return describe("one of " + all, c -> all.contains(c.getName()));
  }

  private static boolean readsClock(JavaMethodCall call) {
    String owner = call.getTargetOwner().getName();
    return CLOCKS.contains(target(call))
        || (call.getName().equals("now") || owner.equals("java.time.Clock"))
            && TIME_TYPES.contains(owner);
  }

  private static boolean drawsUnseeded(JavaMethodCall call) {
    return target(call).equals("java.lang.Math.random")
        || target(call).equals("java.util.UUID.randomUUID")
        || target(call).equals("java.util.Collections.shuffle")
            && call.getTarget().getRawParameterTypes().size() == 1
        || call.getTargetOwner().getName().equals("java.util.concurrent.ThreadLocalRandom");
  }

  private static boolean isUnseeded(JavaConstructorCall call) {
    String owner = call.getTargetOwner().getName();
    boolean random = owner.equals("java.util.Random") || owner.equals("java.util.SplittableRandom");
    return owner.equals("java.security.SecureRandom")
        || random && call.getTarget().getRawParameterTypes().isEmpty();
  }

  /** In an embedding application, numbers would follow that user's locale. */
  private static boolean formatsByDefaultLocale(JavaCall<?> call) {
    Set<String> names = FORMATTERS.getOrDefault(call.getTargetOwner().getName(), Set.of());
    return names.contains(call.getName())
        && call.getTarget().getRawParameterTypes().stream()
            .noneMatch(type -> type.getName().equals("java.util.Locale"));
  }

  private static String target(JavaAccess<?> call) {
    return call.getTargetOwner().getName() + "." + call.getName();
  }

  /** The packages of {@link MavenModule}. */
  private static final class InItsModule extends ArchCondition<JavaClass> {
    InItsModule() {
      super("be in the module that holds their package");
    }

    @Override
    public void check(JavaClass item, ConditionEvents events) {
      Optional<MavenModule> module = MavenModule.of(item);
      if (module.filter(m -> m.built(item)).isEmpty()) {
        String expected =
            module.map(m -> "in " + m.folder() + "/").orElse("a package that MavenModule lists");
        events.add(
            SimpleConditionEvent.violated(
                item, item.getName() + " is misplaced (expected " + expected + ")"));
      }
    }
  }

  /** The directions of {@link MavenModule}. */
  private static final class OnlyModulesBelow extends ArchCondition<JavaClass> {
    OnlyModulesBelow() {
      super("use only their own module and those that it may use");
    }

    @Override
    public void check(JavaClass item, ConditionEvents events) {
      Optional<MavenModule> own = MavenModule.of(item);
      for (Dependency use : item.getDirectDependenciesFromSelf()) {
        Optional<MavenModule> used = MavenModule.of(use.getTargetClass());
        if (own.isPresent() && used.isPresent() && !own.get().mayUse(used.get())) {
          events.add(SimpleConditionEvent.violated(item, use.getDescription()));
        }
      }
    }
  }

  /** The order of {@link #ACTORS}. */
  private static final class OnlyThoseBefore extends ArchCondition<JavaClass> {
    OnlyThoseBefore() {
      super("use only packages that stand before theirs in " + ACTORS);
    }

    @Override
    public void check(JavaClass item, ConditionEvents events) {
      int own = rank(item.getPackageName());
      if (own < 0) {
        events.add(
            SimpleConditionEvent.violated(
                item, item.getName() + ": its package has no place in the order of actors"));
      }
      for (Dependency use : item.getDirectDependenciesFromSelf()) {
        if (rank(use.getTargetClass().getBaseComponentType().getPackageName()) > own) {
          events.add(SimpleConditionEvent.violated(item, use.getDescription()));
        }
      }
    }
  }

  /** A package-info of its own, marked for the null checker. */
  private static final class DescribedPackage extends ArchCondition<JavaClass> {
    DescribedPackage() {
      super("be in a package whose package-info.java says what it is for, annotated @NullMarked");
    }

    @Override
    public void check(JavaClass item, ConditionEvents events) {
      boolean described =
          item.getPackage()
              .tryGetPackageInfo()
              .map(i -> i.isAnnotatedWith("org.jspecify.annotations.NullMarked"))
              .orElse(false);
      if (!described) {
        events.add(
            SimpleConditionEvent.violated(
                item,
                item.getName() + ": no @NullMarked package-info in " + item.getPackageName()));
      }
    }
  }
}
