package org.estafette.format.data.chat;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.format.chat.RawRecord;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.Phrases;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * Counts the chats with characters that an editor does not show, but that may give other tokens
 * than users will type. They are not replaced, since Transformers does not replace them either.
 */
final class HiddenCharacters {
  private enum Kind {
    SPACE("no-break or zero-width spaces"),
    ACCENT("accents as separate characters (NFD)"),
    CONTROL("control characters");

    final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
  private final Map<Kind, String> firstPlaces = new EnumMap<>(Kind.class);

  void add(RawRecord record) {
    Set<Kind> found = EnumSet.noneOf(Kind.class);
    search(record.values(), found);
    for (Kind kind : found) {
      counts.merge(kind, 1L, Long::sum);
      firstPlaces.computeIfAbsent(kind, _ -> VisibleText.of(record.place()));
    }
  }

  private static void search(@Nullable Object value, Set<Kind> found) {
    switch (value) {
      case Map<?, ?> map -> map.values().forEach(each -> search(each, found));
      case List<?> list -> list.forEach(each -> search(each, found));
      case String text -> {
        for (int i = 0; i < text.length(); i++) {
          char c = text.charAt(i);
          if (c == '\u00A0' || c == '\u200B' || c == '\uFEFF') {
            found.add(Kind.SPACE);
          } else if (c >= '\u0300' && c <= '\u036F') {
            found.add(Kind.ACCENT);
          } else if (c < ' ' && !Character.isWhitespace(c)) {
            found.add(Kind.CONTROL);
          }
        }
      }
      case null, default -> {}
    }
  }

  List<Notice> notices() {
    return counts.entrySet().stream()
        .map(e ->
            Notice.note(
                e.getKey().words
                    + " are kept in "
                    + Phrases.count(e.getValue(), "record")
                    + ", first in "
                    + firstPlaces.get(e.getKey())))
        .toList();
  }
}
