package org.estafette.format.chat;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.estafette.notice.Texts;

/** Looks through records for the fields that the user has named. */
public final class FieldSearch {
  /** The most names that are collected, which is more than a message shows. */
  private static final int MAX_NAMES = 32;

  private final Set<String> unseen = new LinkedHashSet<>();
  private final Set<String> seen = new LinkedHashSet<>();

  public FieldSearch(FieldNames names) {
    names.named().forEach(usual -> unseen.addAll(names.candidates(usual)));
  }

  public void add(RawRecord record) {
    unseen.removeIf(name -> record.fields().contains(name) || record.at(name) != null);
    if (!unseen.isEmpty() && seen.size() < MAX_NAMES) {
      seen.addAll(record.fields());
      for (String name : record.values().keySet()) {
        if (record.values().get(name) instanceof Map<?, ?> object) {
          object.keySet().forEach(inner -> seen.add(name + "." + inner));
        }
      }
    }
  }

  /** The message for fields that the user has named, and that no record has. */
  public Optional<String> unknownFields() {
    if (hasAllFields() || seen.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Texts.format(
            "--fields names %s, which no record has (expected one of %s); correct the name, or"
                + " leave it out",
            VisibleText.listed(unseen), VisibleText.listed(seen)));
  }

  public boolean hasAllFields() {
    return unseen.isEmpty();
  }
}
