package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.EACH_STEP_ONCE;
import static org.estafette.training.plan.Capability.NOTHING_KEPT;
import static org.estafette.training.plan.Capability.OWN_SHARDS;
import static org.estafette.training.plan.Capability.RUNS_BATCHES;
import static org.estafette.training.plan.Capability.SINGLE_MODEL;
import static org.estafette.training.plan.Question.FEED;

/** Which batches a step gets. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum FeedKind implements Choice {
  /** The next ones of the shard that its round names. */
  SHARDS(Terms.of(FEED, "shards").offers(OWN_SHARDS)),

  /** Those of one shard for all workers, who take each of its steps once. */
  EPOCHS(
      Terms.of(FEED, "epochs")
          .askedByKey("epochs", "the run's length as --tokens N")
          .lacks("by epochs, all workers share all the data", OWN_SHARDS)
          .needs(
              RUNS_BATCHES,
              "the run goes by epochs, as runs on chats or preferences do, and hands out each"
                  + " sample once")
          .needs(EACH_STEP_ONCE, "a run by epochs hands out each sample once")
          .needs(SINGLE_MODEL, "by epochs, all workers share all the data")
          .needs(NOTHING_KEPT, "by epochs, all workers share all the data")),

  /** Those that the user's programs find for themselves, on a schedule of their own. */
  PROGRAMS_OWN(Terms.of(FEED, "your program's data").offers(OWN_SHARDS));

  private final Terms terms;

  FeedKind(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }
}
