package org.estafette.format.answer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The tools that a chat offers. */
public final class ToolSchemas {
  static final ToolSchemas NONE = new ToolSchemas(List.of());

  private final Map<String, JsonNode> parameters = new HashMap<>();

  /**
   * @param tools as a chat template gets them
   */
  public ToolSchemas(List<?> tools) {
    for (JsonNode tool : JsonText.of(tools)) {
      JsonNode function = tool.has("function") ? tool.get("function") : tool;
      if (function.hasNonNull("name")) {
        parameters.put(function.get("name").asText(), function.at("/parameters/properties"));
      }
    }
  }

  public Set<String> names() {
    return parameters.keySet();
  }

  /** Whether an argument is declared as a string, so that "1.10" is not the same as "1.1". */
  boolean isText(String tool, String argument) {
    JsonNode declared = parameters.get(tool);
    return declared != null && declared.path(argument).path("type").asText().equals("string");
  }
}
