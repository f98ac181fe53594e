package org.estafette.training.config.reference;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.Map;
import org.estafette.training.config.setting.RenamedKeys;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * Keys added since release 0.1.0 whose default changes its behaviour. Its run folders and
 * coordinators lack these keys, and get the values that keep the old behaviour.
 */
public final class FormerDefaults {
  private static final Map<String, Object> ALL = Map.of("estafette.data.rules", 1);

  /** Defaults that release 0.1.0 wrote into every run's folder and today's reference leaves out. */
  private static final Config REMOVED =
      ConfigFactory.parseString(
          """
          estafette.mailboxes {
            fifo { policy = org.estafette.algorithm.mailbox.FifoQueue, capacity = 1024 }
            delayed-nesterov {
              policy = org.estafette.algorithm.mailbox.DelayedNesterovQueue, capacity = 1024
            }
            relay { policy = org.estafette.algorithm.mailbox.RelayQueue, capacity = 1024 }
            gossip { policy = org.estafette.algorithm.mailbox.GossipQueue, capacity = 1024 }
          }
          """);

  private static final String ORIGIN = "as release 0.1.0";

  private FormerDefaults() {}

  /** Whether a value was a default of the first release, for a key that has none today. */
  public static boolean wasDefault(String path, ConfigValue value) {
    return REMOVED.hasPath(path) && REMOVED.getValue(path).equals(value);
  }

  /**
   * Updates the configuration of a run folder or coordinator: renames keys, and adds missing keys
   * and units.
   */
  public static Settings complete(Config written, Source source) {
    Config all = ShortForms.expand(RenamedKeys.ALL.current(written), "ms");
    Settings given = Settings.of(all, source);
    for (Map.Entry<String, Object> e : ALL.entrySet()) {
      if (!all.hasPath(e.getKey())) {
        all = all.withValue(e.getKey(), ConfigValueFactory.fromAnyRef(e.getValue(), ORIGIN));
      }
    }
    return given.withValues(all);
  }

  public static boolean has(String path) {
    return ALL.containsKey(path);
  }

  /** Whether other nodes must be sent the key even if it has its default. */
  public static boolean mustBeSent(String path, Config all) {
    return has(path)
        && DeclaredKeys.neededBy(path.replaceFirst("^estafette\\.", ""), all.getConfig("estafette"))
            == null;
  }
}
