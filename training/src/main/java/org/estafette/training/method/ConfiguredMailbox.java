package org.estafette.training.method;

import java.util.Map;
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

  /**
   * A mailbox with the configured policy; by default the one that fits the strategy.
   *
   * @throws ConfigException if its class cannot be used, or an option is wrong
   */
  public static UpdateQueue create(RunConfig config) {
    String name = name(config);
    Map<String, String> section = config.mailbox().section(name);
    int period = period(config);
    QueueOptions options =
        UserClasses.call("mailbox", name, () -> QueueOptions.of(section, period));
    String policy = section.get(POLICY);
    if (policy == null) {
      return UserClasses.call(
          "mailbox", name, () -> MethodKind.MAILBOXES.get(name).create(options));
    }
    return (UpdateQueue)
        UserClasses.instantiate(
            policy,
            "mailboxes." + name + "." + POLICY,
            "",
            new Class<?>[] {UpdateQueue.class},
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
