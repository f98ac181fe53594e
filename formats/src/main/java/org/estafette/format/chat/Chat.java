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

  /**
   * A message.
   *
   * @param fields as templates expect them, with "role" and mostly "content"
   * @param learned whether the model is trained on it
   */
  record Turn(Map<String, Object> fields, boolean learned) {
    static Turn of(String role, String content) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("role", role);
      fields.put("content", content);
      return new Turn(fields, role.equals(ASSISTANT));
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
      return new Turn(changed, learned);
    }

    Turn onlyRead() {
      return new Turn(fields, false);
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
