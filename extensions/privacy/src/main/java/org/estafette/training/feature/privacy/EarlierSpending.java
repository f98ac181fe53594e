package org.estafette.training.feature.privacy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.privacy.PrivacyAccount;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.algorithm.privacy.PrivacyAccountant;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.migration.FalsePrivacy;
import org.estafette.training.migration.FolderFormat;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsLog;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;

/**
 * Derives what a run spent under release 0.2.0, which did not save it. The configuration gives the
 * noise of the last server. The metrics add repeated rounds, and the noise of earlier servers: each
 * reported the ε that all rounds so far would have cost with its own noise.
 */
public final class EarlierSpending {
  private static final Pattern SERVER =
      Pattern.compile("server of epoch \\d+ (?:begins|goes on from version (\\d+))");

  private final RunConfig config;
  private final double configuredNoise;
  private final List<Rounds> spent = new ArrayList<>();

  /** The version that the current server began with. */
  private long from;

  /** The last version for which the current server reported an ε, and that ε. */
  private long reached;

  private double reported;
  private boolean withoutNoise;

  private EarlierSpending(RunConfig config, long steps) {
    PrivacySection p = PrivacySection.of(config);
    double perRound = p.sampling() * config.workers().count() * config.localSteps().count();
    long rounds = Math.max(1, (long) Math.ceil(steps / perRound));
    this.config = config;
    this.configuredNoise =
        p.noise() > 0
            ? p.noise()
            : PrivacyAccountant.noiseFor(p.epsilon(), p.delta(), rounds, p.sampling());
  }

  /**
   * The rounds that neither the ledger nor the newest checkpoint of an earlier folder lists. There
   * are none once the folder is upgraded, and none if some had no noise, so that no ε holds.
   */
  public static List<Rounds> unrecorded(RunFolder folder) throws IOException {
    if (!FolderFormat.isEarlier(folder.config()) || !asksForNoise(folder)) {
      return List.of();
    }
    StoredCheckpoint newest = new CheckpointStore(folder.checkpoints(), 1).latest().checkpoint();
    long version = newest == null ? 0 : newest.version();
    PrivacyAccount ledger = new PrivacyAccount(new PrivacyLedger(folder).read());
    if ((newest != null && newest.files().contains("privacy.json"))
        || ledger.rounds() >= Math.max(1, version)) {
      return List.of();
    }
    RunConfig config = ConfigReader.recorded(folder.config());
    EarlierSpending earlier = new EarlierSpending(config, steps(config, newest));
    if (Files.exists(folder.metrics())) {
      MetricsLog.read(folder.metrics(), earlier::read);
    }
    earlier.serverEnded(version);
    return earlier.withoutNoise
        ? List.of()
        : ledger.missingFrom(new PrivacyAccount(earlier.spent).spent());
  }

  /** Resolves nothing, because a resume may be there to mend a value that is refused today. */
  private static boolean asksForNoise(RunFolder folder) throws IOException {
    String hocon = folder.readConfig();
    return FalsePrivacy.isOn(ConfigFactory.parseString(hocon), "privacy.epsilon")
        && !FalsePrivacy.in(hocon);
  }

  /** The local steps for the run's tokens, at the tokens per step so far. */
  private static long steps(RunConfig config, @Nullable StoredCheckpoint newest) {
    return newest != null
            && newest.attributes().get("tokens") instanceof Number tokens
            && newest.attributes().get("local_steps") instanceof Number steps
            && tokens.longValue() > 0
        ? (long) Math.ceil(config.tokens() / (tokens.doubleValue() / steps.longValue()))
        : config.tokens();
  }

  private void read(Metric metric) {
    if (metric instanceof Metric.ProgressPoint p) {
      Double epsilon = PrivacySpent.epsilonIn(p.extras()).orElse(null);
      withoutNoise |= epsilon == null && p.version() > 0;
      reached = p.version();
      reported = epsilon == null ? 0 : epsilon;
    } else if (metric instanceof Metric.RunEvent note) {
      Matcher server = SERVER.matcher(note.text());
      if (server.lookingAt()) {
        long next = server.group(1) == null ? 0 : Long.parseLong(server.group(1));
        serverEnded(next);
        from = next;
        reached = 0;
      }
    }
  }

  private void serverEnded(long saved) {
    long rounds = Math.max(reached, saved) - from;
    if (rounds > 0) {
      spent.add(
          PrivacySection.of(config).plan(config.workers(), config.shards(), noise()).cost(rounds));
    }
  }

  private double noise() {
    PrivacySection p = PrivacySection.of(config);
    if (reached == 0) {
      return configuredNoise;
    }
    double expected =
        new PrivacyAccountant(configuredNoise, p.sampling()).epsilon(reached, p.delta());
    if (Math.abs(reported - expected) <= 1e-6 * expected) {
      return configuredNoise;
    }
    double epsilon = Math.max(reported, PrivacyAccountant.minEpsilon(p.delta()));
    return PrivacyAccountant.noiseFor(epsilon, p.delta(), reached, p.sampling());
  }
}
