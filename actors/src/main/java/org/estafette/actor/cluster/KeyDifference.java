package org.estafette.actor.cluster;

import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.KeyFolder;
import org.jspecify.annotations.Nullable;

/** Compares the fingerprints of a run's keys and a node's own. */
final class KeyDifference {
  private KeyDifference() {}

  /**
   * Explains the difference and what to do; empty if there is none.
   *
   * @param run fingerprint of the run's channel key; null or empty for none
   * @param at address of the run, for the message
   */
  static String between(@Nullable String run, SecuritySection own, String at) {
    String theirs = run == null ? "" : run;
    String ours;
    try {
      ours = KeyFolder.of(own).map(KeyFolder::channelFingerprint).orElse("");
    } catch (ConfigException e) {
      return String.valueOf(e.getMessage()); // They were readable when the node started.
    }
    if (theirs.equals(ours)) {
      return "";
    }
    String seen =
        "the channel key of the run at "
            + at
            + (theirs.isEmpty() ? " is missing" : " is " + theirs)
            + ", this node's "
            + (ours.isEmpty() ? "is missing" : "is " + ours + ", in " + own.keys());
    return seen
        + " (expected the same); each side would refuse the other's tensors. Run `estafette keys"
        + " add --host HOST` where the run's keys were created, and pass the new folder with --keys"
        + " DIR or security.keys";
  }
}
