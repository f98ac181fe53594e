package org.estafette.algorithm.server;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.estafette.algorithm.server.parameters.ParameterSnapshots;
import org.estafette.memory.FlatVector;

/** Checks that a saved state fits the server that is to continue from it. */
final class SavedVectors {
  private SavedVectors() {}

  static void check(ServerState saved, SequencedMap<String, FlatVector> present) {
    present.keySet().removeIf(ParameterSnapshots::isKept);
    if (saved.schema() != ServerState.SCHEMA) {
      throw new IllegalArgumentException(
          "saved state has schema="
              + saved.schema()
              + " (expected "
              + ServerState.SCHEMA
              + "): it was written by another version of Estafette");
    }
    Set<String> names = new LinkedHashSet<>(saved.vectors().keySet());
    names.removeIf(name ->
        ParameterSnapshots.isKept(name)
            || FragmentMomentum.owns(name)
            || MailboxVectors.owns(name));
    if (!names.equals(present.keySet())) {
      throw new IllegalArgumentException(
          "saved state contains "
              + names
              + " (expected "
              + present.keySet()
              + "): resume with the outer optimizer that the run began with");
    }
    present.forEach((name, here) -> {
      long length = Objects.requireNonNull(saved.vectors().get(name)).length();
      if (length != here.length()) {
        throw new IllegalArgumentException(
            "saved "
                + name
                + " has length="
                + length
                + " (expected "
                + here.length()
                + "): resume with the model that the run began with");
      }
    });
  }
}
