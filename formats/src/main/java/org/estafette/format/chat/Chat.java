package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A conversation.
 *
 * @param variables for the template, such as {@code tools}
 */
record Chat(List<Turn> turns, Map<String, Object> variables) {
  static final String ASSISTANT = "assistant";

  /** A part of a message that has a mark of its own. */
  record Piece(String text, boolean learned) {}

  /**
   * A message.
   *
   * @param fields as templates expect them, with "role" and mostly "content"
   * @param learned whether the model is trained on it
   * @param pieces its parts, if only some of them are learned
   */
  record Turn(Map<String, Object> fields, boolean learned, List<Piece> pieces) {
    static Turn of(String role, String content) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("role", role);
      fields.put("content", content);
      return new Turn(fields, role.equals(ASSISTANT), List.of());
    }

    String role() {
      return String.valueOf(fields.get("role"));
    }

    boolean isAssistants() {
      return role().equals(ASSISTANT);
    }

    /** The content, with all its parts joined. */
    String text() {
      if (!(fields.get("content") instanceof List<?> parts)) {
        return String.valueOf(fields.getOrDefault("content", ""));
      }
      StringBuilder text = new StringBuilder();
      parts.forEach(part -> text.append(((Map<?, ?>) part).get("text")));
      return text.toString();
    }

    Turn with(String name, Object value) {
      Map<String, Object> changed = new LinkedHashMap<>(fields);
      changed.put(name, value);
      return new Turn(changed, learned, pieces);
    }

    Turn without(String name) {
      Map<String, Object> changed = new LinkedHashMap<>(fields);
      changed.remove(name);
      return new Turn(changed, learned, pieces);
    }

    Turn onlyRead() {
      return new Turn(fields, false, List.of());
    }
  }

  Chat with(List<Turn> others) {
    return new Chat(others, variables);
  }

  /** The first turns. */
  Chat until(int end) {
    return with(turns.subList(0, end));
  }

  Chat followedBy(List<Turn> more) {
    List<Turn> all = new ArrayList<>(turns);
    all.addAll(more);
    return with(all);
  }
}
