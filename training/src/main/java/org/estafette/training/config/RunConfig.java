package org.estafette.training.config;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.topology.advice.GraphRequirements;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.rule.Membership;
import org.estafette.training.config.section.ChannelSection;
import org.estafette.training.config.section.CheckpointSection;
import org.estafette.training.config.section.ClusterSection;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.section.Epochs;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.section.FaultsSection;
import org.estafette.training.config.section.FilesSection;
import org.estafette.training.config.section.GatewaySection;
import org.estafette.training.config.section.GraceSection;
import org.estafette.training.config.section.HistorySection;
import org.estafette.training.config.section.InnerSection;
import org.estafette.training.config.section.LocalStepsSection;
import org.estafette.training.config.section.LossSection;
import org.estafette.training.config.section.MailboxSection;
import org.estafette.training.config.section.ManagementSection;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.NetworkSections;
import org.estafette.training.config.section.OuterSection;
import org.estafette.training.config.section.OutputSections;
import org.estafette.training.config.section.PeersSection;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.section.ScheduleSection;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.section.ServerSections;
import org.estafette.training.config.section.ShardsSection;
import org.estafette.training.config.section.SimulationSection;
import org.estafette.training.config.section.StalenessSection;
import org.estafette.training.config.section.TopologySection;
import org.estafette.training.config.section.WorkersSection;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;

/**
 * A run's configuration, checked. The record of each section declares its keys, with their meaning,
 * default and range; the keys outside of these sections are declared in {@link RunKeys}.
 *
 * @param ofExtensions what each {@link SectionProvider} has read
 * @param settings the same values by key, with their sources
 * @param notes what a user should know about how the settings were read, a sentence each
 */
public record RunConfig(
    String name,
    long seed,
    StrategyKind strategyKind,
    OwnStrategy ownStrategy,
    long tokens,
    Epochs epochs,
    Processors device,
    WorkersSection workers,
    LocalStepsSection localSteps,
    ExchangeSection exchange,
    TopologySection topology,
    PeersSection peers,
    ServerSections server,
    ShardsSection shards,
    InnerSection inner,
    LossSection loss,
    RewardsSection rewards,
    ScheduleSection schedule,
    ModelSection model,
    DataSection data,
    MailboxSection mailbox,
    OutputSections output,
    NetworkSections network,
    FaultsSection faults,
    SimulationSection simulation,
    List<Record> ofExtensions,
    Settings settings,
    List<String> notes) {
  /** Reads and checks a configuration that has a value for every key. */
  static RunConfig read(Settings all, List<String> notes) {
    SectionReader v = DeclaredKeys.reader(all.tree());
    v.get(RunKeys.RECIPE); // Only rules use these two keys, so nothing else checks them.
    v.get(RunKeys.TUNING);
    String named = v.get(RunKeys.STRATEGY);
    StrategyKind strategy = RunKeys.readStrategy(v);
    WorkersSection workers = WorkersSection.read(v);
    OuterSection outer = OuterSection.read(v, strategy, workers.count());
    LocalStepsSection localSteps = LocalStepsSection.read(v, strategy);
    ExchangeSection exchange = ExchangeSection.read(v, strategy);
    ClusterSection cluster = ClusterSection.read(v);

    return new RunConfig(
        v.get(RunKeys.NAME),
        v.get(RunKeys.SEED),
        strategy,
        new OwnStrategy(named.contains(".") ? named : "", v.map(RunKeys.STRATEGY_OPTIONS)),
        v.get(RunKeys.TOKENS),
        Epochs.read(v),
        Processors.read(v),
        workers,
        localSteps,
        exchange,
        TopologySection.read(v, strategy),
        PeersSection.read(v, strategy),
        new ServerSections(
            outer,
            GuardPlan.read(v),
            StalenessSection.read(v, strategy),
            GraceSection.read(v, workers.count(), exchange.overlap())),
        ShardsSection.read(v, strategy, workers.count()),
        InnerSection.read(v, strategy),
        LossSection.read(v, strategy),
        RewardsSection.read(v),
        ScheduleSection.read(v, strategy),
        ModelSection.read(v, strategy),
        DataSection.read(v, strategy),
        MailboxSection.read(v),
        new OutputSections(
            EvaluationSection.read(v),
            CheckpointSection.read(v),
            HistorySection.read(v),
            v.get(RunKeys.FOLDER),
            v.get(RunKeys.TENSORBOARD)),
        new NetworkSections(
            ChannelSection.read(v, cluster),
            cluster,
            GatewaySection.read(v),
            ManagementSection.read(v),
            SecuritySection.read(v),
            FilesSection.read(v)),
        FaultsSection.read(v),
        SimulationSection.read(v, workers.count()),
        Extensions.all(SectionProvider.class).stream().map(extension -> extension.read(v)).toList(),
        all,
        notes);
  }

  /** The section of that class, for the extension that has declared it. */
  public <S extends Record> S section(Class<S> type) {
    return type.cast(ofExtensions.stream().filter(type::isInstance).findFirst().orElseThrow());
  }

  /** The sections {@code estafette} and {@code akka}. */
  public Config source() {
    return settings.tree();
  }

  /** Replaces and checks some values after the rules were applied, and chooses nothing anew. */
  public RunConfig with(Settings changes) {
    return changes.isEmpty() ? this : Resolver.amend(this, changes);
  }

  /** The same for one value that follows from the model, the data or the machine. */
  public RunConfig withDerived(String key, Object value, String reason) {
    return with(Settings.NONE.withDerived(key, value, reason));
  }

  /**
   * A user's own strategy; {@code strategyKind} is {@code ASYNC} then.
   *
   * @param className empty if {@code estafette.strategy} names a built-in strategy
   * @param options {@code estafette.strategy-options}
   */
  public record OwnStrategy(String className, Map<String, String> options) {
    /** Whether the user has named a class. */
    public boolean named() {
      return !className.isEmpty();
    }
  }

  /** Whether a server waits for the pushes of a whole round. */
  public boolean synchronous() {
    return strategyKind == StrategyKind.SYNC;
  }

  /** Whether workers exchange with their neighbours instead of a server. */
  public boolean withoutServer() {
    return strategyKind == StrategyKind.RELAY || strategyKind == StrategyKind.GOSSIP;
  }

  /** Whether tuning chose the training settings that the user left unset. */
  public boolean tuned() {
    return text("tuning").equals("on");
  }

  /** The name of what workers without a server run. */
  public String peerMethod() {
    return mailbox.isOfPeers() ? mailbox.name().replaceFirst(".*\\.", "") : peers.method().name();
  }

  /** A short name such as "async delayed-nesterov", for users and summaries. */
  public String strategy() {
    return switch (strategyKind) {
      case SYNC -> "sync " + server.outer().rule().name() + exchange.inWords();
      case ASYNC ->
          (ownStrategy.named() ? ownStrategy.className().replaceFirst(".*\\.", "") + " " : "async ")
              + server.outer().rule().name()
              + (localSteps.schedule().name().equals("fixed")
                  ? ""
                  : " " + localSteps.schedule().name())
              + exchange.inWords()
              + Extensions.all(SectionProvider.class).stream()
                  .map(extension -> extension.inWords(DeclaredKeys.reader(source())))
                  .collect(Collectors.joining());
      case RELAY, GOSSIP ->
          (peers.asynchronous() ? "async " : "")
              + strategyKind
              + " "
              + peerMethod()
              + ", "
              + (peers.doubleTrees() ? "double " : "")
              + ownGraph().orElse(topology.kind());
    };
  }

  /**
   * The kind of graph that the peers' method defines itself; empty if the configured one is used.
   */
  public Optional<String> ownGraph() {
    return withoutServer()
        ? (strategyKind == StrategyKind.RELAY ? MethodKind.RELAY : MethodKind.GOSSIP)
            .methods()
            .find(peers.method().name())
            .filter(p -> p.graphNeeds() instanceof GraphRequirements.OwnGraph)
            .map(p -> ((GraphRequirements.OwnGraph) p.graphNeeds()).kind())
        : Optional.empty();
  }

  /** Whether the user has set a key relative to {@code estafette}, in whatever way. */
  public boolean isSet(String key) {
    return settings.isSet(key);
  }

  /** Whether the key's value equals the default of the chosen methods, whoever has set it. */
  public boolean hasDefault(String key) {
    return settings.get(key).value().equals(Settings.find(Reference.allDefaults(source()), key));
  }

  /** The settings of a section, or of one key, that are neither defaults nor tuning's choice. */
  public Stream<Setting> fixedIn(String section) {
    return settings.in(section).filter(setting -> !setting.isTuned());
  }

  /** The {@linkplain #fixedIn fixed} settings whose values differ from the defaults. */
  public Stream<Setting> changedIn(String section) {
    return fixedIn(section).filter(setting -> !hasDefault(setting.key()));
  }

  /** The text at a key relative to {@code estafette}. */
  public String text(String key) {
    return source().getString("estafette." + key);
  }

  /** The number at a key relative to {@code estafette}. */
  public double number(String key) {
    return source().getDouble("estafette." + key);
  }

  /**
   * Whether the run has an invitation: with {@code --invite}, or because its cluster has an address
   * for other machines, which would have no other way to its keys.
   */
  public boolean hasInvitation() {
    return network.gateway().enabled()
        || (network.security().automatic()
            && !isSet("gateway.enabled")
            && !network.cluster().host().matches("localhost|127\\.[0-9.]+|\\[?::1]?"));
  }

  /** Whether the user has given the cluster an address that other machines may reach. */
  public boolean listensForNodes() {
    return membership().listensForNodes();
  }

  /** Whether the run has one worker, and listens for no others. */
  public boolean hasLoneWorker() {
    return membership().isLoneWorker();
  }

  private Membership membership() {
    return new Membership(
        workers.count(), network.gateway().open(), key -> isSet(key) || !hasDefault(key));
  }
}
