package org.estafette.training.config.key;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.data.DataOrder;
import org.estafette.algorithm.data.DataOrderProvider;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.PartitionProvider;
import org.estafette.algorithm.graph.GraphProvider;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.loss.LossProvider;
import org.estafette.algorithm.mailbox.MailboxProvider;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.outer.StalenessProvider;
import org.estafette.algorithm.pace.LocalStepsProvider;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.pace.ShardChoiceProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.AggregationProvider;
import org.estafette.algorithm.schedule.LearningRateProvider;
import org.estafette.algorithm.train.DataTransformProvider;
import org.estafette.algorithm.train.GradientSource;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.notice.Texts;
import org.estafette.topology.NameSuggestion;
import org.estafette.topology.Topologies;
import org.estafette.training.config.setting.ConfigException;

/**
 * A kind of method that a configuration can name: its key, where its options are, and the
 * registered methods. The options of a registered method are in the section of that key; those of a
 * user's class in the section's {@code options}.
 *
 * @param <P> makes methods of this kind
 */
public final class MethodKind<P extends MethodProvider> {
  /** Outer optimizers: what the server applies to pseudo-gradients. */
  public static final MethodKind<OuterProvider> OUTER =
      new MethodKind<>(
          "outer.rule",
          OuterProvider.class,
          new Alternative<>(
              OuterRule.class,
              rule -> request -> new LinearOuter(rule, request.length(), request.precision())));

  /** Aggregation rules: how several pushes are combined. */
  public static final MethodKind<AggregationProvider> AGGREGATION =
      new MethodKind<>(
          "outer.aggregation.rule",
          AggregationProvider.class,
          new Alternative<>(Aggregation.class, rule -> options -> rule));

  /** Inner optimizers: what a worker applies to gradients. */
  public static final MethodKind<InnerOptimizerProvider> INNER =
      new MethodKind<>("inner.optimizer", InnerOptimizerProvider.class);

  /** Where the gradients of an inner optimizer come from. */
  public static final MethodKind<GradientSource> GRADIENT =
      new MethodKind<>("inner.gradient.source", GradientSource.class);

  /** Losses: what training minimises. */
  public static final MethodKind<LossProvider> LOSS =
      new MethodKind<>(
          "loss.kind", LossProvider.class, new Alternative<>(Loss.class, loss -> request -> loss));

  /** Local-step schedules: the number of local steps per round. */
  public static final MethodKind<LocalStepsProvider> LOCAL_STEPS =
      new MethodKind<>("local-steps.schedule", LocalStepsProvider.class);

  public static final MethodKind<LearningRateProvider> LEARNING_RATE =
      new MethodKind<>("schedule.kind", LearningRateProvider.class);

  public static final MethodKind<ModelProvider> MODEL =
      new MethodKind<>("model.kind", ModelProvider.class);

  public static final MethodKind<DatasetProvider> DATA =
      new MethodKind<>("data.kind", DatasetProvider.class);

  /** Relay methods: what workers without a server send along a tree. */
  public static final MethodKind<PeerProvider> RELAY =
      new MethodKind<>(
          "relay.form", PeerProvider.class, Methods.of(PeerProvider.class, StrategyKind.RELAY));

  /** Gossip methods: how workers without a server average with their neighbours. */
  public static final MethodKind<PeerProvider> GOSSIP =
      new MethodKind<>(
          "gossip.method", PeerProvider.class, Methods.of(PeerProvider.class, StrategyKind.GOSSIP));

  /** Push codecs: how pushes are encoded. */
  public static final MethodKind<CodecProvider> CODEC =
      new MethodKind<>("exchange.codec", CodecProvider.class);

  /** Staleness policies: how much a stale push counts. */
  public static final MethodKind<StalenessProvider> STALENESS =
      new MethodKind<>(
          "staleness.policy",
          StalenessProvider.class,
          new Alternative<>(StalenessPolicy.class, policy -> options -> policy));

  /** Graphs along which workers without a server exchange. */
  public static final MethodKind<GraphProvider> GRAPH =
      new MethodKind<>("topology.kind", GraphProvider.class);

  /** Partitions: which shard gets which data. */
  public static final MethodKind<PartitionProvider> PARTITION =
      new MethodKind<>(
          "data.partition",
          PartitionProvider.class,
          new Alternative<>(Partition.class, partition -> options -> partition));

  /** Data orders: how an epoch goes through the samples. */
  public static final MethodKind<DataOrderProvider> ORDER =
      new MethodKind<>(
          "data.order",
          DataOrderProvider.class,
          new Alternative<>(DataOrder.class, order -> options -> order));

  /** Data transforms: what changes a batch before the model learns from it. */
  public static final MethodKind<DataTransformProvider> TRANSFORM =
      new MethodKind<>("data.transform", DataTransformProvider.class);

  /** Shard choices: which shard a worker trains on next. */
  public static final MethodKind<ShardChoiceProvider> SHARD_CHOICE =
      new MethodKind<>(
          "shards.choice",
          ShardChoiceProvider.class,
          new Alternative<>(ShardChoice.class, choice -> options -> choice));

  /** Mailbox policies. Unlike other methods, each has its own section of options. */
  public static final Methods<MailboxProvider> MAILBOXES = Methods.of(MailboxProvider.class);

  /** The kinds of the core; {@code DeclaredKeys.KINDS} has those of extensions too. */
  public static final List<MethodKind<?>> BUILT_IN =
      List.of(
          OUTER,
          AGGREGATION,
          INNER,
          GRADIENT,
          LOSS,
          LOCAL_STEPS,
          LEARNING_RATE,
          MODEL,
          DATA,
          RELAY,
          GOSSIP,
          CODEC,
          STALENESS,
          GRAPH,
          PARTITION,
          ORDER,
          TRANSFORM,
          SHARD_CHOICE);

  /**
   * Another interface that users' classes may implement.
   *
   * @param provider adapts an instance to the kind's own interface
   */
  private record Alternative<T, P>(Class<T> type, Function<T, P> provider) {
    P of(Object instance) {
      return provider.apply(type.cast(instance));
    }
  }

  private final String key;
  private final Class<P> type;
  private final Methods<P> methods;
  private final List<Alternative<?, P>> alternatives;

  @SafeVarargs
  private MethodKind(String key, Class<P> type, Alternative<?, P>... alternatives) {
    this(key, type, Methods.of(type), alternatives);
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // List.of only copies the array.
  private MethodKind(
      String key, Class<P> type, Methods<P> methods, Alternative<?, P>... alternatives) {
    this.key = key;
    this.type = type;
    this.methods = methods;
    this.alternatives = List.of(alternatives);
  }

  /** A kind that an extension adds. */
  public static <P extends MethodProvider> MethodKind<P> of(String key, Class<P> type) {
    return new MethodKind<>(key, type);
  }

  /** The key that names the method, without {@code estafette.}, such as {@code outer.rule}. */
  public String key() {
    return key;
  }

  /** The section with the methods' options, such as {@code outer}. */
  public String section() {
    return key.substring(0, key.lastIndexOf('.'));
  }

  /** The section with the options of users' classes. */
  public String ownSection() {
    // data.options belongs to the dataset.
    return this == PARTITION || this == ORDER || this == TRANSFORM
        ? key + "-options"
        : section() + ".options";
  }

  /**
   * The registered name for a name as it was written, which some kinds accept in other spellings
   * too. Any other name, such as that of a class, is returned as it is.
   */
  public String registeredName(String written) {
    boolean anyCase = this == STALENESS || this == PARTITION || this == SHARD_CHOICE;
    String name =
        this == GRAPH
            ? Topologies.canonical(written)
            : anyCase ? written.toLowerCase(Locale.ROOT) : written;
    return methods.find(written).isEmpty() && methods.find(name).isPresent() ? name : written;
  }

  /**
   * Refuses a configuration that names a built-in method by its class. The method would take its
   * options from the section for users' classes, where nobody knows which of them are paths.
   *
   * @param typed whether this machine's user has set a key, who may name any class
   */
  public static void refuseBuiltInClasses(
      List<MethodKind<?>> kinds, Config config, Predicate<String> typed) {
    for (MethodKind<?> kind : kinds) {
      String written = config.getString("estafette." + kind.key);
      for (MethodProvider method : kind.methods.all()) {
        if (written.startsWith("org.estafette.")
            && written.equals(method.getClass().getName())
            && !typed.test(kind.key)) {
          throw ConfigException.formatted(
              "the run has %s = %s (expected %s: an invited node takes a built-in method only"
                  + " by its name)",
              kind.key, written, method.methodInfo().name());
        }
      }
    }
  }

  public Methods<P> methods() {
    return methods;
  }

  /** The options of the method with that name; none for a user's class. */
  public List<Option<?>> optionsOf(String name) {
    return methods.find(name).map(method -> method.methodInfo().options()).orElse(List.of());
  }

  /** Whether a name is that of a registered method, or is to be taken for that of a class. */
  public boolean knows(String name) {
    return methods.find(name).isPresent() || name.contains(".") || UserClasses.exists(name);
  }

  /** The provider of the chosen method; a {@link ConfigException} if there is none. */
  public P provider(MethodChoice choice) {
    return methods.find(choice.name()).orElseGet(() -> own(choice.name()));
  }

  private P own(String className) {
    Class<?>[] types =
        Stream.concat(alternatives.stream().map(Alternative::type), Stream.of(type))
            .toArray(Class<?>[]::new);
    Object made =
        UserClasses.instantiate(
            className, key, String.join(", ", methods.names()), types, new Class<?>[0]);
    return alternatives.stream()
        .filter(a -> a.type().isInstance(made) && !type.isInstance(made))
        .findFirst()
        .map(a -> a.of(made))
        .orElseGet(() -> type.cast(made));
  }

  /** The values of the method's options. Those of a user's class are checked only here. */
  public OptionValues values(MethodChoice choice, P provider) {
    if (methods.find(choice.name()).isPresent()) {
      return choice.values();
    }
    List<Option<?>> options = provider.methodInfo().options();
    Map<String, String> given = new TreeMap<>(choice.options());
    // The class may read other keys as text, without declaring them.
    given.keySet().retainAll(options.stream().map(Option::name).toList());
    try {
      return OptionValues.of(options, given);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("estafette." + ownSection() + ": " + e.getMessage());
    }
  }

  /** Calls the chosen method's provider; see {@link UserClasses#call}. */
  public <T> T make(MethodChoice choice, Function<P, T> call) {
    P provider = provider(choice);
    return UserClasses.call(key, choice.name(), () -> call.apply(provider));
  }

  /** Calls the chosen method's provider with the values of its options. */
  public <T> T create(MethodChoice choice, BiFunction<P, OptionValues, T> call) {
    return make(choice, provider -> call.apply(provider, values(choice, provider)));
  }

  /** The configured method. */
  public MethodChoice choose(SectionReader v, StrategyKind strategy) {
    return choose(v, strategy, v.text(key));
  }

  /** The method with that name and its configured options. */
  public MethodChoice choose(SectionReader v, StrategyKind strategy, String written) {
    String name = registeredName(written);
    Map<String, String> own = v.map(ownSection());
    P registered = methods.find(name).orElse(null);
    checkOtherOptions(v, optionsOf(name));
    if (registered == null) {
      if (!knows(name)) {
        throw v.invalid(
            key,
            Texts.format(
                "one of %s, or a class; did you mean %s?",
                String.join(", ", methods.names()), NameSuggestion.nearest(name, methods.names())));
      }
      // A user's class. It is instantiated only by commands that need it, and checked then.
      return new MethodChoice(name, OptionValues.none(), own);
    }
    MethodInfo info = registered.methodInfo();
    if (!info.strategies().contains(strategy)) {
      throw v.invalid(key, expectedFor(strategy, methods));
    }
    Map<String, Object> given = new TreeMap<>();
    for (Option<?> option : info.options()) {
      // Both forms are accepted: outer.beta2 and outer.options.beta2.
      String last = option.name().substring(option.name().lastIndexOf('.') + 1);
      given.put(
          option.name(),
          own.containsKey(last)
              ? v.check(ownSection() + "." + last, option)
              : v.check(section() + "." + option.name(), option));
    }
    return new MethodChoice(name, OptionValues.of(info.options(), given), own);
  }

  /** Checks the options of methods that were not chosen: at least one must accept each value. */
  private void checkOtherOptions(SectionReader v, List<Option<?>> chosen) {
    Map<String, List<Option<?>>> others = options(v.declared());
    chosen.forEach(option -> others.remove(option.name()));
    others.forEach((name, declarations) -> v.checkAny(section() + "." + name, declarations));
  }

  /** Names the methods that work with a strategy, for an error message. */
  public static String expectedFor(StrategyKind strategy, Methods<?> methods) {
    List<String> names = namesOf(methods, method -> method.strategies().contains(strategy));
    return "one that works with strategy = " + strategy + ": " + String.join(", ", names);
  }

  /**
   * The options that the methods add to their section, by name. A method may also declare a key
   * that the section has anyway, such as {@code inner.rate}; that affects only runs that choose it.
   *
   * @param declared the keys that the sections have anyway
   */
  public Map<String, List<Option<?>>> options(Keys declared) {
    Map<String, List<Option<?>>> options = methods.options();
    options.keySet().removeIf(name -> declared.has(section() + "." + name));
    return options;
  }

  /** The choice of this kind that would give effect to an option; empty if it needs none. */
  public Optional<String> choiceFor(String optionKey, Config all, Keys declared) {
    if (!optionKey.startsWith(section() + ".")) {
      return Optional.empty();
    }
    String option = optionKey.substring(section().length() + 1);
    List<String> users =
        namesOf(
            methods, method -> method.options().stream().anyMatch(o -> o.name().equals(option)));
    String chosen = registeredName(all.getString(key));
    if (this == GRAPH && chosen.equals("auto")) {
      chosen = "ring"; // Or "binary-tree"; neither has options.
    }
    return options(declared).containsKey(option)
            && !users.contains(chosen)
            && methods.names().contains(chosen)
        ? Optional.of(key + " = " + String.join(" or ", users))
        : Optional.empty();
  }

  private static List<String> namesOf(Methods<?> methods, Predicate<MethodInfo> wanted) {
    return methods.all().stream()
        .map(MethodProvider::methodInfo)
        .filter(wanted)
        .map(MethodInfo::name)
        .toList();
  }
}
