package org.estafette.training.migration;

import static org.estafette.training.config.setting.Settings.ROOT;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.MergingQueue;
import org.estafette.training.config.reference.ShortForms;
import org.estafette.training.config.setting.Settings;

/** Turns the settings of a folder of format 1 into today's settings for the same run. */
final class EarlierSettings {
  private static final Map<String, String> FORMER_QUEUES =
      Map.of(
          "org.estafette.algorithm.mailbox.DelayedNesterovQueue",
          MergingQueue.class.getName(),
          "org.estafette.algorithm.mailbox.GossipQueue",
          FifoQueue.class.getName(),
          "org.estafette.algorithm.mailbox.RelayQueue",
          FifoQueue.class.getName());

  private static final Config MISSING =
      ConfigFactory.parseResources(
          EarlierSettings.class,
          "format-1.conf",
          ConfigParseOptions.defaults()
              .setAllowMissing(false)
              .setOriginDescription("the defaults of the release that began the run"));

  /** Release 0.1.0 wrote these into every folder. Policies are known by their names now. */
  private static final Config MAILBOXES =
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

  private static final Config PLAIN_MEAN =
      inPlaceOfAllReduce("strategy = sync, outer { rule = sgd, rate = 1 }");

  private static final Config SCHEDULED_SERVER =
      inPlaceOfAllReduce("strategy = async, grace.window = auto, exchange.overlap = auto")
          .withFallback(PLAIN_MEAN);

  private EarlierSettings() {}

  private static Config inPlaceOfAllReduce(String settings) {
    return ConfigFactory.parseString(
        "estafette {" + settings + "}",
        ConfigParseOptions.defaults().setOriginDescription("the upgrade of an all-reduce"));
  }

  /**
   * Every key, under today's name. The values keep their origins and comments.
   *
   * @param written a resolved {@code config.conf}, with the sections {@code estafette} and {@code
   *     akka}
   */
  static Config upgrade(Config written) {
    Config all = renamed(written);
    // Release 0.1.0 read a duration without a unit as milliseconds, and later ones wrote units.
    all = ShortForms.expand(all, "ms");
    all = withCodec(all);
    all = withoutUsualMailboxes(all);
    all = withMovedClasses(all);
    return withoutAllReduce(withRecipe(EarlierReading.upgrade(all.withFallback(MISSING))));
  }

  /**
   * The workers of an all-reduce kept one model, so a server can go on from its checkpoint. Such a
   * run stored an outer rule that it never used: it added the weighted updates as they were.
   */
  private static Config withoutAllReduce(Config written) {
    Config all = written;
    for (String strategy : List.of("gossip", "relay")) {
      String key = ROOT + (strategy.equals("relay") ? "relay.form" : "gossip.method");
      if (all.hasPath(key) && all.getAnyRef(key).equals("all-reduce")) {
        all = withText(all, key, strategy.equals("relay") ? "model" : "dp-sgd", all.getValue(key));
        if (all.getString(ROOT + "strategy").equalsIgnoreCase(strategy)) {
          boolean scheduled = all.getAnyRef(ROOT + "outer.weight").equals("by-agreement");
          all = (scheduled ? SCHEDULED_SERVER : PLAIN_MEAN).withFallback(all);
        }
      }
    }
    return all;
  }

  /** Tuning alone decided which defaults a run got. */
  private static Config withRecipe(Config all) {
    ConfigValue tuning = all.getValue(ROOT + "tuning");
    boolean on = tuning.unwrapped().equals("on");
    return withText(
        withText(all, ROOT + "tuning", on ? "on" : "off", tuning),
        ROOT + "recipe",
        on ? "adaptive" : "async-local-sgd",
        tuning);
  }

  /** If a key has both names, today's wins. */
  private static Config renamed(Config written) {
    Config all = written;
    for (Map.Entry<String, String> e : RemovedKeys.RENAMED.entrySet()) {
      ConfigValue value = Settings.find(all, e.getKey());
      if (value != null) {
        all = all.withoutPath(ROOT + e.getKey()).withFallback(value.atPath(ROOT + e.getValue()));
      }
    }
    return all;
  }

  /** The bits chose the codec unless one was named. */
  private static Config withCodec(Config all) {
    ConfigValue bits = Settings.find(all, RemovedKeys.BITS);
    if (bits == null) {
      return all;
    }
    Config rest = all.withoutPath(ROOT + RemovedKeys.BITS);
    ConfigValue codec = Settings.find(all, "exchange.codec");
    return codec == null || codec.unwrapped().equals("none")
        ? withText(rest, ROOT + "exchange.codec", RemovedKeys.codecOf(bits), bits)
        : rest;
  }

  /** A run that names its mailbox keeps the class, which any strategy may use. */
  private static Config withoutUsualMailboxes(Config written) {
    ConfigValue named = Settings.find(written, "mailbox");
    Config all = written;
    for (String name : MAILBOXES.getObject(ROOT + "mailboxes").keySet()) {
      String key = "mailboxes." + name;
      if (MAILBOXES.getValue(ROOT + key).equals(Settings.find(all, key))
          && (named == null || !named.unwrapped().equals(name))) {
        all = all.withoutPath(ROOT + key);
      }
    }
    return all;
  }

  /** The research methods were among the algorithms and formats, and a run may name a class. */
  private static Config withMovedClasses(Config written) {
    Config all = written;
    for (Map.Entry<String, ConfigValue> e : written.entrySet()) {
      if (e.getValue().unwrapped() instanceof String name) {
        String moved =
            name.replaceFirst(
                "^org\\.estafette\\.(algorithm\\.|(?=format\\.))", "org.estafette.methods.");
        moved = FORMER_QUEUES.getOrDefault(name, moved);
        if (!moved.equals(name) && exists(moved)) {
          all = withText(all, e.getKey(), moved, e.getValue());
        }
      }
    }
    return all;
  }

  private static boolean exists(String className) {
    return EarlierSettings.class.getResource("/" + className.replace('.', '/') + ".class") != null;
  }

  private static Config withText(Config all, String path, String text, ConfigValue from) {
    return all.withValue(path, ConfigValueFactory.fromAnyRef(text).withOrigin(from.origin()));
  }
}
