package org.estafette.training.feature.privacy;

import java.io.IOException;
import java.util.List;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * What a differentially private run had spent when a checkpoint was written.
 *
 * @param epsilon of all these rounds together
 * @param delta for which that holds
 * @param rounds by their noise and sampling
 */
record SavedPrivacy(double epsilon, double delta, List<Rounds> rounds) {
  public static final String FILE = "privacy.json";

  /** What a checkpoint says; null if it lists no rounds. */
  public static @Nullable SavedPrivacy in(StoredCheckpoint checkpoint) throws IOException {
    return checkpoint.files().contains(FILE)
        ? Json.LINES.readValue(checkpoint.file(FILE), SavedPrivacy.class)
        : null;
  }
}
