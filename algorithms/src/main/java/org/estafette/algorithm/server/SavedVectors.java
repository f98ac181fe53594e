package org.estafette.algorithm.server;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.estafette.algorithm.server.parameters.ParameterSnapshots;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Require;

/** Checks that a saved state fits the server that is to continue from it. */
final class SavedVectors {
  private SavedVectors() {}

  static void check(ServerState saved, SequencedMap<String, FlatVector> present) {
    present.keySet().removeIf(ParameterSnapshots::isKept);
    Require.argument(
        saved.schema() == ServerState.SCHEMA,
        "saved state has schema=%s (expected %s): it was written by another version of Estafette",
        saved.schema(),
        ServerState.SCHEMA);
    Set<String> names = new LinkedHashSet<>(saved.vectors().keySet());
    names.removeIf(name ->
        ParameterSnapshots.isKept(name)
            || FragmentMomentum.owns(name)
            || MailboxVectors.owns(name));
    Require.argument(
        names.equals(present.keySet()),
        "saved state contains %s (expected %s): resume with the outer optimizer that the run began"
            + " with",
        names,
        present.keySet());
    present.forEach((name, here) -> {
      long length = Objects.requireNonNull(saved.vectors().get(name)).length();
      Require.argument(
          length == here.length(),
          "saved %s has length=%s (expected %s): resume with the model that the run began with",
          name,
          length,
          here.length());
    });
  }
}
