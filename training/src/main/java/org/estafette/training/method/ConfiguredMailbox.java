package org.estafette.training.method;

import java.util.Objects;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.mailbox.MailboxProvider;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.UserClasses;
import org.estafette.training.config.setting.ConfigException;

/** Creates the mailbox that a configuration names: a registered policy, or a user's class. */
public final class ConfiguredMailbox {
  /** The key of a mailbox's section that names a class. */
  private static final String POLICY = "policy";

  /** Merging more pushes would save little, and the first would wait longer for its answer. */
  private static final int MOST_MERGED = 16;

  private ConfiguredMailbox() {}

  /** The method of an asynchronous server. */
  public static Mailbox method(RunConfig config) {
    return hasOwnMethod(config)
        ? (Mailbox) instance(config)
        : ConfiguredMethods.mailboxOfRule(config);
  }

  /** Whether the user names a server's {@link Mailbox}, which may keep any number of updates. */
  public static boolean hasOwnMethod(RunConfig config) {
    return config.mailbox().isA(Mailbox.class) && !config.mailbox().isOfPeers();
  }

  /**
   * The queue in which updates wait while their receiver is busy.
   *
   * @throws ConfigException if its class cannot be used, or an option is wrong
   */
  public static UpdateQueue create(RunConfig config) {
    QueueOptions options = options(config);
    String name = name(config);
    if (config.mailbox().isOfPeers() && !config.withoutServer()) {
      throw ConfigException.formatted(
          "estafette.mailbox = %s, with strategy = %s (expected gossip or relay: a PeerMailbox"
              + " runs in workers without a server)",
          name, config.strategy());
    }
    if (namesClass(config)) {
      return instance(config) instanceof UpdateQueue own ? own : new FifoQueue(options);
    }
    MailboxProvider provider = MethodKind.MAILBOXES.get(name);
    if (!provider.methodInfo().strategies().contains(config.strategyKind())) {
      throw ConfigException.formatted(
          "estafette.mailbox = %s; expected %s",
          name, MethodKind.expectedFor(config.strategyKind(), MethodKind.MAILBOXES));
    }
    // "relay" and "gossip" also name queues: one for synchronous workers, one for asynchronous
    // ones. A strategy may name the other's queue only if it suits the workers' pace.
    if (config.withoutServer()
        && !name.equals(config.strategyKind().toString())
        && name.equals(ConfiguredPeers.asynchronous(config) ? "relay" : "gossip")) {
      throw ConfigException.formatted(
          "estafette.mailbox = %s, with strategy = %s (expected only one of them, as each is a"
              + " method)",
          name, config.strategy());
    }
    return UserClasses.call("mailbox", name, () -> provider.create(options));
  }

  private static QueueOptions options(RunConfig config) {
    String name = name(config);
    int period = period(config);
    return UserClasses.call(
        "mailbox", name, () -> QueueOptions.of(config.mailbox().section(name), period));
  }

  static Object instance(RunConfig config) {
    QueueOptions options = options(config);
    String policy = Objects.requireNonNull(options.values().get(POLICY));
    return UserClasses.instantiate(
        policy,
        policy.equals(name(config)) ? "mailbox" : "mailboxes." + name(config) + "." + POLICY,
        "",
        new Class<?>[] {UpdateQueue.class, Mailbox.class},
        new Class<?>[] {QueueOptions.class},
        options);
  }

  /** Creates the queue once, so that mistakes are reported before anything is started. */
  public static void check(RunConfig config) {
    create(config);
  }

  /** Whether the policy is a user's class, or comes from a user's provider. */
  public static boolean usersOwn(RunConfig config) {
    return namesClass(config)
        || !MethodKind.MAILBOXES
            .get(name(config))
            .getClass()
            .getPackageName()
            .equals(UpdateQueue.class.getPackageName());
  }

  /**
   * The most pushes that the queue merges. Pushes are merged even for a rule without a momentum
   * period, except where a user's strategy or mailbox may expect single pushes, or the server is
   * simulated and gains no time.
   */
  private static int period(RunConfig config) {
    int ofRule = ConfiguredMethods.mailboxPeriod(config);
    boolean merges =
        config.strategyKind() == StrategyKind.ASYNC
            && !config.ownStrategy().named()
            && !usersOwn(config)
            && config.simulation().serverSeconds() == 0;
    return ofRule == 1 && merges ? MOST_MERGED : ofRule;
  }

  private static boolean namesClass(RunConfig config) {
    return config.mailbox().section(name(config)).containsKey(POLICY);
  }

  private static String name(RunConfig config) {
    String name = config.mailbox().name();
    if (!name.equals("auto")) {
      return name;
    }
    return config.withoutServer() ? config.strategyKind().toString() : "delayed-nesterov";
  }
}
