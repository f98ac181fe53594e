package org.estafette.training.feature.privacy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.privacy.PrivacyAccount;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.algorithm.privacy.PrivacyAccountant;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.PrivacySection;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsLog;
import org.estafette.training.record.RunFolder;

/**
 * Derives what a run spent under a release that did not save it. The configuration gives the noise
 * of the last server. The metrics add repeated rounds, and the noise of earlier servers: each
 * reported the ε that all rounds so far would have cost with its own noise.
 */
final class FormerSpending {
  private static final Pattern SERVER =
      Pattern.compile("server of epoch \\d+ (?:begins|goes on from version (\\d+))");

  private final RunConfig config;
  private final double configuredNoise;
  private final List<Rounds> spent = new ArrayList<>();

  /** The version that the current server began with. */
  private long from;

  /** The last version for which it reported an ε, and that ε. */
  private long reached;

  private double reported;
  private boolean withoutNoise;

  private FormerSpending(RunConfig config, long steps) {
    PrivacySection p = config.features().privacy();
    double perRound = p.sampling() * config.workers().count() * config.localSteps().count();
    long rounds = Math.max(1, (long) Math.ceil(steps / perRound));
    this.config = config;
    this.configuredNoise =
        p.noise() > 0
            ? p.noise()
            : PrivacyAccountant.noiseFor(p.epsilon(), p.delta(), rounds, p.sampling());
  }

  /**
   * The rounds of a run; none if some had no noise, so that no ε holds.
   *
   * @param config as recorded in its folder
   * @param steps local steps for its tokens
   * @param version of its newest checkpoint
   */
  static List<Rounds> of(RunConfig config, long steps, long version, RunFolder folder)
      throws IOException {
    FormerSpending former = new FormerSpending(config, steps);
    if (Files.exists(folder.metrics())) {
      MetricsLog.read(folder.metrics(), former::read);
    }
    former.serverEnded(version);
    return former.withoutNoise ? List.of() : new PrivacyAccount(former.spent).spent();
  }

  private void read(Metric metric) {
    if (metric instanceof Metric.ProgressPoint p) {
      Double epsilon = p.epsilon();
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
      spent.add(PrivacyBudget.plan(config, noise()).cost(rounds));
    }
  }

  private double noise() {
    PrivacySection p = config.features().privacy();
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
