package org.estafette.actor.run;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;

/** Says which runs can go through their data in epochs, all workers together. */
public final class EpochRules {
  /** Begins the notices about a resume after which the epochs no longer hold. */
  public static final String RESUME_CAUTION = "caution   --resume with ";

  /** A setting that rules epochs out, and why. */
  private record Conflict(String reason, Predicate<RunConfig> holds) {}

  private static final String PROGRAM = "a program of your own, which reads its data itself";
  private static final String SHARED = ": by epochs, all workers share all the data";

  private static final List<Conflict> CONFLICTS =
      List.of(
          new Conflict(PROGRAM, c -> c.model().external()),
          new Conflict(
              "a strategy of your own, which hands out the rounds itself",
              c -> c.ownStrategy().named()),
          new Conflict(
              "servers of regions: a region trains on while its push is in flight,"
                  + " and keeps only a part of that work",
              c -> c.regions().servers()),
          new Conflict(
              "the privacy settings, which protect each worker's own data" + SHARED,
              c ->
                  c.privacy().differentiallyPrivate()
                      || c.privacy().masked()
                      || !c.privacy().personal().isEmpty()),
          new Conflict("paths, each of which has its own data" + SHARED, c -> c.paths().enabled()),
          new Conflict("data.partition" + SHARED, c -> !c.data().partition().name().equals("iid")),
          new Conflict("shards.count" + SHARED, c -> !ConfigReader.isDefault(c, "shards.count")),
          new Conflict("shards.choice" + SHARED, c -> !c.shards().choice().name().equals("own")),
          new Conflict("schedule.scope = shard" + SHARED, c -> c.schedule().perShard()));

  /** The keys that decide which samples a step has, besides the size of its batch. */
  private static final List<String> STEP_KEYS =
      List.of("seed", "model.context", "data.order", "data.pack-tokens");

  private EpochRules() {}

  /** Whether the run's workers share one shard, and take each of its steps once. */
  static boolean apply(RunConfig config) {
    return !config.epochs().off() && allow(config);
  }

  static boolean allow(RunConfig config) {
    return conflict(config).isEmpty();
  }

  /** The setting that rules epochs out, and why. */
  static Optional<String> conflict(RunConfig config) {
    return CONFLICTS.stream().filter(c -> c.holds().test(config)).map(Conflict::reason).findFirst();
  }

  /**
   * @throws ConfigException if a number of epochs is given for a run that cannot keep it
   */
  static void check(RunConfig config) {
    Optional<String> conflict = conflict(config);
    // Paths turn epochs into tokens, and share these by the sizes of their shards.
    if (conflict.isPresent() && config.epochs().count() > 0 && !config.paths().enabled()) {
      throw refusal(config, conflict.get());
    }
  }

  /**
   * Refuses epochs for a user's program, before it is started.
   *
   * @throws ConfigException if the run has any
   */
  public static void checkProgram(RunConfig config) {
    if (!config.epochs().off()) {
      throw refusal(config, PROGRAM);
    }
  }

  /** The same for a program that joins a run, whose epochs may not be the user's choice. */
  static void checkJoiningProgram(RunConfig config) {
    if (!config.epochs().off()) {
      throw new ConfigException(
          "it goes by epochs, as runs on chats or preferences do, and would skip the samples that"
              + " it gives to "
              + PROGRAM
              + " (expected a run on text, with its length as --tokens N)");
    }
  }

  static ConfigException refusal(RunConfig config, String with) {
    return new ConfigException(
        "estafette.epochs = "
            + config.source().getAnyRef("estafette.epochs")
            + " with "
            + with
            + " (expected the run's length as --tokens N)");
  }

  /**
   * The configuration of a resumed run, which goes by epochs if and only if it did before.
   *
   * @throws ConfigException if the user asks for anything else
   */
  public static RunConfig asBegun(RunConfig before, RunConfig now) {
    if (before.epochs().off() == now.epochs().off()) {
      return now;
    }
    if (now.epochs().off()) {
      throw new ConfigException(
          "--resume with epochs = off: the run began by epochs (expected --epochs N or --tokens N"
              + " alone)");
    }
    long size = before.data().size();
    if (asksForEpochs(before, now)
        && before.paths().enabled()
        && size > 0
        && !now.typed("tokens")) {
      // A run with paths that began with epochs has turned them into tokens.
      long tokens = (long) Math.ceil(now.epochs().of(size) * size);
      return ConfigReader.with(now, Map.of("epochs", "off", "tokens", String.valueOf(tokens)));
    }
    if (asksForEpochs(before, now)) {
      throw new ConfigException(
          "--resume with --epochs: the run began by tokens, so it has no record of the samples"
              + " that it has seen (expected --tokens N)");
    }
    return ConfigReader.with(now, Map.of("epochs", "off"));
  }

  /** Whether a resume sets the length in epochs. As in a new run, tokens replace a file's. */
  static boolean asksForEpochs(RunConfig before, RunConfig now) {
    return now.typed("epochs")
        || (!now.typed("tokens")
            && !now.epochs().automatic()
            && !now.epochs().equals(before.epochs()));
  }

  /**
   * A run saves its place in the data as numbers of steps. This names a change after which they
   * stand for other samples.
   *
   * @param size tokens of the training data now
   */
  static Optional<String> changeOfSteps(RunConfig before, RunConfig now, long size) {
    Optional<String> change =
        change(
            "model.batch × model.accumulate", before.model().stepBatch(), now.model().stepBatch());
    for (String key : STEP_KEYS) {
      String path = "estafette." + key;
      change =
          change.or(
              () -> change(key, before.source().getAnyRef(path), now.source().getAnyRef(path)));
    }
    return change.or(() -> change("the training data's tokens", before.data().size(), size));
  }

  private static Optional<String> change(String key, Object before, Object now) {
    return before.toString().equals(now.toString())
        ? Optional.empty()
        : Optional.of(String.format(Locale.ROOT, "%s = %s instead of %s", key, now, before));
  }
}
