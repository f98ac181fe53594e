package org.estafette.training.feature.privacy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.privacy.PrivacyAccount;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;

/**
 * What the folder of a differentially private run says about the privacy spent.
 *
 * @param newest its newest intact checkpoint; null if it has none
 * @param saved the rounds that this checkpoint lists; null if it lists none
 * @param recorded the rounds in its ledger
 * @param unrecorded those that the ledger still lacks
 */
record PrivacyHistory(
    @Nullable StoredCheckpoint newest,
    @Nullable SavedPrivacy saved,
    List<Rounds> recorded,
    List<Rounds> unrecorded) {

  static PrivacyHistory read(RunFolder folder) throws IOException {
    StoredCheckpoint newest =
        Files.isDirectory(folder.checkpoints())
            ? new CheckpointStore(folder.checkpoints(), 1).latest().checkpoint()
            : null;
    SavedPrivacy saved = newest == null ? null : SavedPrivacy.in(newest);
    List<Rounds> recorded = new PrivacyLedger(folder).read();
    List<Rounds> unrecorded =
        saved != null
            ? new PrivacyAccount(recorded).missingFrom(saved.rounds())
            : EarlierSpending.unrecorded(folder);
    return new PrivacyHistory(newest, saved, recorded, unrecorded);
  }

  /** Every round that anyone may have seen. */
  List<Rounds> all() {
    return Stream.concat(recorded.stream(), unrecorded.stream()).toList();
  }

  long version() {
    return newest == null ? 0 : newest.version();
  }

  long stepsDone() {
    return attribute("local_steps");
  }

  /** Local steps for a configuration's tokens, at the tokens per step so far. */
  long stepsOf(RunConfig config) {
    double perStep = (double) attribute("tokens") / stepsDone();
    return perStep > 0 ? (long) Math.ceil(config.tokens() / perStep) : config.tokens();
  }

  private long attribute(String name) {
    return newest != null && newest.attributes().get(name) instanceof Number n ? n.longValue() : 0;
  }
}
