package org.estafette.actor.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.stream.Collectors;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Output;
import org.estafette.training.text.Json;

/** Describes and shows the fields that extensions add to the {@linkplain Output#STATUS status}. */
public final class StatusFields {
  /** The name of the script that {@link #cards} writes. */
  public static final String CARDS = "cards.js";

  private StatusFields() {}

  /** The description of the management's routes, with these fields. */
  public static JsonNode openApi() throws IOException {
    JsonNode api = resource("openapi.json");
    ObjectNode status = (ObjectNode) api.at("/components/schemas/Run/properties");
    for (String field : Extras.declared(Output.STATUS).keySet()) {
      status.set(field, resource("status/" + field + ".json"));
    }
    return api;
  }

  /** A module of the dashboard that exports each field's card under the name of the field. */
  public static String cards() {
    return Extras.declared(Output.STATUS).keySet().stream()
        .filter(field -> StatusFields.class.getResource("dashboard/" + field + ".js") != null)
        .map(field -> "export { default as " + field + " } from './" + field + ".js';\n")
        .collect(Collectors.joining("", "// The cards of extensions.\n", ""));
  }

  private static JsonNode resource(String name) throws IOException {
    try (InputStream in = StatusFields.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException(name + " is missing from this build");
      }
      return Json.LINES.readTree(in);
    }
  }
}
