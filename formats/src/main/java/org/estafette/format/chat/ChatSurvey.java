package org.estafette.format.chat;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the records of a data set ask of a new run. It makes no tokens, so it is quick. */
public final class ChatSurvey {
  /** More names than a message shows. */
  private static final int MAX_NAMES = 32;

  private record Copies(long whole, int count) {}

  private final ChatReader reader;
  private final double share;
  private final Set<String> unseen = new LinkedHashSet<>();
  private final Set<String> seen = new LinkedHashSet<>();
  private final Map<Long, Copies> byPrompt = new HashMap<>();
  private boolean promptRules;
  private boolean arrays;
  private boolean decoded;

  /**
   * @param share of the records that is held out
   */
  public ChatSurvey(ChatReader reader, FieldNames names, double share) {
    this.reader = reader;
    this.share = share;
    names.named().forEach(usual -> unseen.addAll(names.candidates(usual)));
  }

  /**
   * @param split whether the record is among those of which a share is held out
   */
  public void add(RawRecord record, boolean split) {
    unseen.removeIf(name -> record.fields().contains(name) || record.at(name) != null);
    if (!unseen.isEmpty() && seen.size() < MAX_NAMES) {
      seen.addAll(record.fields());
      record
          .values()
          .forEach((name, value) -> {
            if (value instanceof Map<?, ?> object) {
              object.keySet().forEach(inner -> seen.add(name + "." + inner));
            }
          });
    }
    RecordFields fields = reader.fields(record);
    Optional<RecordKeys> keys = reader.keys(fields);
    arrays |= !fields.array().isEmpty();
    promptRules |= fields.hasFollowedPath();
    if (split && !promptRules && keys.isPresent()) {
      long whole = keys.get().whole();
      Copies copies =
          byPrompt.merge(
              keys.get().prompt(),
              new Copies(whole, 1),
              (first, _) -> new Copies(first.whole(), first.count() + 1));
      promptRules = copies.whole() != whole;
    }
  }

  /** Takes note of a reason for {@code data.chat-rules = 3} that the records so far do not show. */
  public void requirePromptRules() {
    promptRules = true;
  }

  /** Whether {@code data.chat-rules = 2} might read or split the data in another way. */
  public boolean needsPromptRules() {
    int[] copies = byPrompt.values().stream().mapToInt(Copies::count).toArray();
    return promptRules || HeldOutExamples.mayDivideCopies(copies, share);
  }

  /** Takes note that a value was decoded, as only {@code data.chat-rules = 4} does. */
  public void addDecoded() {
    decoded = true;
  }

  /** Whether {@code data.chat-rules = 3} would read a value in another way. */
  public boolean hasDecoded() {
    return decoded;
  }

  /** Whether any answer is a list that may be meant as an array. */
  public boolean hasArrays() {
    return arrays;
  }

  /** The message for fields that the user has named, and that no record has. */
  public Optional<String> unknownFields() {
    if (hasAllFields() || seen.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "--fields names "
            + VisibleText.listed(unseen)
            + ", which no record has (expected one of "
            + VisibleText.listed(seen)
            + "); correct the name, or leave it out");
  }

  /** Whether each field that the user has named is in some record. */
  public boolean hasAllFields() {
    return unseen.isEmpty();
  }
}
