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

  /** More would save little, and the first of them would wait longer for its answer. */
  private static final int MOST_MERGED = 16;

  private ConfiguredMailbox() {}

  /** The method of an asynchronous server. */
  public static Mailbox method(RunConfig config) {
    return hasOwnMethod(config)
        ? (Mailbox) instance(config)
        : ConfiguredMethods.mailboxOfRule(config);
  }

  /** Whether a user's {@link Mailbox} is named, which may keep any number of updates. */
  public static boolean hasOwnMethod(RunConfig config) {
    String policy = config.mailbox().section(config.mailbox().name()).get(POLICY);
    return policy != null && UserClasses.isA(policy, Mailbox.class);
  }

  /**
   * The queue in which updates wait while their receiver is busy.
   *
   * @throws ConfigException if its class cannot be used, or an option is wrong
   */
  public static UpdateQueue create(RunConfig config) {
    QueueOptions options = options(config);
    if (namesClass(config)) {
      return instance(config) instanceof UpdateQueue own ? own : new FifoQueue(options);
    }
    String name = name(config);
    // Gossip and relay each need one queue if the workers wait for each other, and another if not.
    MailboxProvider provider =
        config.withoutServer() && name.equals(config.strategyKind().toString())
            ? ConfiguredPeers.delivery(config).defaultProvider()
            : MethodKind.MAILBOXES.get(name);
    return UserClasses.call("mailbox", name, () -> provider.create(options));
  }

  private static QueueOptions options(RunConfig config) {
    String name = name(config);
    int period = period(config);
    return UserClasses.call(
        "mailbox", name, () -> QueueOptions.of(config.mailbox().section(name), period));
  }

  private static Object instance(RunConfig config) {
    QueueOptions options = options(config);
    return UserClasses.instantiate(
        Objects.requireNonNull(options.values().get(POLICY)),
        "mailboxes." + name(config) + "." + POLICY,
        "",
        new Class<?>[] {UpdateQueue.class, Mailbox.class},
        new Class<?>[] {QueueOptions.class},
        options);
  }

  /**
   * Creates the mailbox once, so that mistakes are reported before anything is started.
   *
   * @throws ConfigException if its class cannot be used, expects other messages, or would drop
   *     messages that the method needs
   */
  public static void check(RunConfig config) {
    ConfiguredPeers.checkMailbox(config, create(config));
    String name = name(config);
    if (!namesClass(config)
        && !MethodKind.MAILBOXES
            .get(name)
            .methodInfo()
            .strategies()
            .contains(config.strategyKind())) {
      throw new ConfigException(
          "estafette.mailbox = "
              + name
              + "; expected "
              + MethodKind.expectedFor(config.strategyKind(), MethodKind.MAILBOXES));
    }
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
   * A rule without a momentum period has its pushes merged too. A user's strategy or mailbox may
   * count on single ones, and a simulated server gains no time by it.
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
    return name.equals("auto")
        ? ConfiguredPeers.delivery(config).defaultProvider().methodInfo().name()
        : name;
  }
}
