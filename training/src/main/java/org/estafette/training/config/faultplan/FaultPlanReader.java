package org.estafette.training.config.faultplan;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultKind;
import org.estafette.fault.FaultPlan;
import org.estafette.fault.RandomFaultMix;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.HoconFile;

/**
 * Reads fault plans: HOCON with a section {@code faults { seed, list, random }}. Each fault in
 * {@code list} has a trigger, {@code at} (seconds) or {@code at-version}; {@code random} generates
 * more faults from the seed.
 */
public final class FaultPlanReader {
  private static final Set<String> TRIGGERS = Set.of("at", "at-version");
  private static final Set<String> PLAN = Set.of("seed", "list", "random");
  private static final Set<String> RANDOM =
      Set.of("from", "for", "mean-between", "least", "most", "server", "kinds");

  private FaultPlanReader() {}

  /** Reads a file. An unreadable file, unknown key or wrong value is a {@link ConfigException}. */
  public static FaultPlan read(Path file) {
    Config config =
        HoconFile.parse(
            file, "fault plan", "; conf/faults has some, docs/testing.md says how to write one");
    return plan(config, file.toString());
  }

  /**
   * Reads what is asked of a running run: one fault, or {@code { plan = NAME }} for a bundled plan.
   *
   * @param now seconds since the run began, from which times count
   * @throws ConfigException if it is neither
   */
  public static FaultPlan request(String text, double now) {
    String named = named(text);
    if (named.isEmpty()) {
      return one(text, now);
    }
    String known = String.join(", ", BundledFaultPlans.names());
    return read(BundledFaultPlans.find(named)
            .orElseThrow(
                () -> new ConfigException("plan = " + named + " (expected one of " + known + ")")))
        .from(now);
  }

  /**
   * Reads one fault, {@code { kind = … }}, that is triggered by a version or, without {@code
   * at-version}, after {@code at} seconds.
   *
   * @param now seconds since the run began, from which {@code at} counts
   */
  static FaultPlan one(String text, double now) {
    Config config = HoconFile.parse(text, "the fault");
    List<FaultPlan.Timed> timed = new ArrayList<>();
    List<FaultPlan.AtVersion> versioned = new ArrayList<>();
    fault("fault", config.root(), now, timed, versioned);
    return new FaultPlan(0, timed, versioned);
  }

  /**
   * The name in a request for a plan, {@code { plan = NAME }}; empty if the text has no {@code
   * plan}.
   *
   * @throws ConfigException if the text is not HOCON, or has other keys besides {@code plan}
   */
  static String named(String text) {
    ConfigObject asked = HoconFile.parse(text, "the fault").root();
    return asked.containsKey("plan")
        ? new FaultEntry("fault", asked, Set.of("plan")).text("plan", "the name of a plan")
        : "";
  }

  static FaultPlan plan(Config config, String what) {
    for (String top : config.root().keySet()) {
      if (!top.equals("faults")) {
        throw ConfigException.formatted(
            "unknown key %s (%s); a fault plan is a section 'faults { … }'",
            top, config.root().get(top).origin().description());
      }
    }
    if (!(config.root().get("faults") instanceof ConfigObject root)) {
      throw new ConfigException(what + " has no section 'faults { … }'");
    }
    FaultEntry s = new FaultEntry("faults", root, PLAN);
    long seed = s.has("seed") ? s.integer("seed", Long.MIN_VALUE, Long.MAX_VALUE) : 0;
    List<FaultPlan.Timed> timed = new ArrayList<>();
    List<FaultPlan.AtVersion> versioned = new ArrayList<>();
    if (s.has("list")) {
      String expected = "a list of faults, [{ kind = kill, who = worker-0, at = 5 }]";
      if (!(root.get("list") instanceof com.typesafe.config.ConfigList list)) {
        throw s.invalid("list", expected);
      }
      int i = 0;
      for (ConfigValue value : list) {
        if (!(value instanceof ConfigObject one)) {
          throw s.invalid("list", expected);
        }
        fault("faults.list[" + i++ + "]", one, Double.NaN, timed, versioned);
      }
    }
    if (s.has("random")) {
      if (!(root.get("random") instanceof ConfigObject random)) {
        throw s.invalid("random", "a section { mean-between = 5s, … }");
      }
      timed.addAll(random(random).plan(seed).faults());
    }
    FaultPlan plan = new FaultPlan(seed, timed, versioned);
    if (plan.isEmpty()) {
      throw new ConfigException(
          what + " has no fault (expected faults.list, faults.random, or both)");
    }
    return plan;
  }

  private static void fault(
      String path,
      ConfigObject section,
      double now,
      List<FaultPlan.Timed> timed,
      List<FaultPlan.AtVersion> versioned) {
    List<Fault> faults = FaultFormat.read(path, section, TRIGGERS);
    FaultEntry s = new FaultEntry(path, section, section.keySet());
    boolean inPlan = Double.isNaN(now);
    if (s.has("at") == s.has("at-version") && (inPlan || s.has("at"))) {
      throw s.invalid("at", "seconds since the run began, or else at-version, but not both");
    }
    for (Fault fault : faults) {
      if (s.has("at-version")) {
        versioned.add(new FaultPlan.AtVersion(s.integer("at-version", 1, Long.MAX_VALUE), fault));
      } else {
        double at = s.seconds("at", FaultFormat.LONGEST, 0);
        timed.add(new FaultPlan.Timed(inPlan ? at : now + at, fault));
      }
    }
  }

  private static RandomFaultMix random(ConfigObject section) {
    FaultEntry s = new FaultEntry("faults.random", section, RANDOM);
    double least = s.seconds("least", FaultFormat.LONGEST, 1);
    double most = s.seconds("most", FaultFormat.LONGEST, Math.max(least, 5));
    if (most < least) {
      throw s.invalid("most", "at least faults.random.least = " + least);
    }
    double meanBetween = s.seconds("mean-between", FaultFormat.LONGEST);
    double length = s.seconds("for", FaultFormat.LONGEST, 60);
    if (meanBetween < 1e-3) {
      throw s.invalid("mean-between", "at least 0.001 s");
    }
    if (length == 0 || length / meanBetween > 100_000) {
      throw s.invalid("for", "above 0 s, and no more than 100000 times faults.random.mean-between");
    }
    return new RandomFaultMix(
        s.seconds("from", FaultFormat.LONGEST, 0),
        length,
        meanBetween,
        least,
        most,
        s.flag("server", false),
        kinds(s));
  }

  private static List<FaultKind> kinds(FaultEntry s) {
    String expected = "a list of kinds of faults, for example [kill, freeze, lose]";
    List<String> words = s.words("kinds", expected);
    if (words.isEmpty()) {
      throw s.invalid("kinds", expected);
    }
    List<String> known = Stream.of(FaultKind.values()).map(FaultKind::word).toList();
    if (!known.containsAll(words)) {
      throw s.invalid("kinds", "kinds of faults: " + String.join(", ", known));
    }
    return words.stream().map(word -> FaultKind.values()[known.indexOf(word)]).toList();
  }
}
