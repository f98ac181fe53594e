package org.estafette.training.run;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.schedule.WarmupStableDecay;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.checkpoint.Checkpoint;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.SavedPlace;
import org.estafette.training.method.ConfiguredMethods;

/**
 * Records a run's learning rate, and its position in each source of a streamed text, in a
 * checkpoint. The configuration cannot supply them, since a later resume may have changed it.
 */
public record CheckpointPlace(RunConfig config, Feed feed) {
  private static final String RATE = "learning_rate";
  private static final String PEAK = "peak_learning_rate";
  private static final String NUMBERING = "data_numbering";
  private static final String POSITION = "data_position";

  /** The schedules that can go on from any rate. */
  private static final Set<String> SCHEDULES = Set.of(WarmupStableDecay.Provider.KIND, "cosine");

  /** An arbitrary length: the options of those schedules are fractions of the run. */
  private static final long STEPS = 1_000_000;

  /** A learning rate, and the highest of its schedule. */
  public record Rate(double now, double peak) {}

  /** The rate of a configuration after that share of its run. */
  public static Rate rateOf(RunConfig config, double share) {
    double step = ConfiguredMethods.scheduleSteps(config, STEPS) * share;
    return new Rate(ConfiguredMethods.rate(config, STEPS).at(step), config.inner().rate());
  }

  void addTo(Checkpoint.Builder checkpoint, ServerState state) {
    // A script may have a schedule of its own.
    if (SCHEDULES.contains(config.schedule().kind().name()) && !feed.budget().measuresTokens()) {
      Rate rate = rateOf(config, (double) state.tokens() / config.tokens());
      checkpoint.attribute(RATE, rate.now()).attribute(PEAK, rate.peak());
    }
    if (feed.dataset() instanceof StreamedText text) {
      SavedPlace place = SavedPlace.of(feed, text, state);
      checkpoint.attribute(NUMBERING, place.numbering()).attribute(POSITION, place.position());
    }
  }

  /** A checkpoint's state, with its samples renumbered if this process numbers them differently. */
  ServerState renumbered(StoredCheckpoint checkpoint, ServerState state) {
    if (!(feed.dataset() instanceof StreamedText text)) {
      return state;
    }
    boolean same =
        inData(checkpoint)
            .map(place -> place.numbering().equals(SavedPlace.numbering(feed, text)))
            .orElse(text.mixture().start().sample() == 0);
    return same ? state : SavedPlace.renumbered(feed, state);
  }

  /** Empty if the checkpoint has none, as with a script or a constant rate. */
  public static Optional<Rate> rate(StoredCheckpoint checkpoint) {
    Map<String, Object> saved = checkpoint.attributes();
    return saved.get(RATE) instanceof Number now && saved.get(PEAK) instanceof Number peak
        ? Optional.of(new Rate(now.doubleValue(), peak.doubleValue()))
        : Optional.empty();
  }

  /** Empty if the checkpoint has none, as when the text was not streamed. */
  public static Optional<SavedPlace> inData(StoredCheckpoint checkpoint) {
    Map<String, Object> saved = checkpoint.attributes();
    return saved.get(NUMBERING) instanceof String numbering
            && saved.get(POSITION) instanceof String position
        ? Optional.of(new SavedPlace(numbering, position))
        : Optional.empty();
  }
}
