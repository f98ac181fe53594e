package org.estafette.training.invitation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.setting.ConfigException;

/**
 * The content of {@code invitations.json}. It has no secret.
 *
 * @param port where the gateway listens; 0 if that is not settled
 * @param addresses what new invitations hold, unless they are given others
 * @param moved whether these have ever changed, so that some invitations may hold dead ones
 * @param issued by id, the oldest first
 */
record Register(
    int port, List<GatewayAddress> addresses, boolean moved, Map<String, Issued> issued) {
  static final Register EMPTY = new Register(0, List.of(), false, Map.of());

  private static final JsonMapper JSON = new JsonMapper();

  Register with(Issued one) {
    Map<String, Issued> all = new LinkedHashMap<>(issued);
    all.put(one.id(), one);
    return new Register(port, addresses, moved, Collections.unmodifiableMap(all));
  }

  Register at(int newPort, List<GatewayAddress> others) {
    return new Register(
        newPort, List.copyOf(others), moved || !others.containsAll(addresses), issued);
  }

  String json() {
    ObjectNode root = JSON.createObjectNode().put("port", port).put("moved", moved);
    ArrayNode places = root.putArray("addresses");
    addresses.forEach(address -> places.add(address.toString()));
    ArrayNode all = root.putArray("invitations");
    for (Issued one : issued.values()) {
      ObjectNode entry =
          all.addObject()
              .put("sha256", one.hash())
              .put("label", one.label())
              .put("made", one.made().toString())
              .put("expires", one.expires() == null ? null : one.expires().toString())
              .put("revoked", one.revoked())
              .put("members", one.members())
              .put("line", one.line());
      if (one.isMachine()) {
        one.earlier().forEach(entry.put("replaced", one.replaced()).putArray("earlier")::add);
      }
    }
    return root.toPrettyString() + "\n";
  }

  /** Throws an {@link IOException} unless this is what {@link #json} writes. */
  static Register parse(byte[] json) throws IOException {
    try {
      JsonNode root = JSON.readTree(json);
      int port = root.required("port").asInt();
      List<GatewayAddress> addresses = new ArrayList<>();
      root.required("addresses")
          .forEach(a -> addresses.add(GatewayAddress.parse(a.asText(), port)));
      Map<String, Issued> all = new LinkedHashMap<>();
      for (JsonNode one : root.required("invitations")) {
        List<String> earlier = new ArrayList<>();
        one.path("earlier").forEach(id -> earlier.add(id.asText()));
        Issued issued =
            new Issued(
                one.required("sha256").asText(),
                one.required("label").asText(),
                Instant.parse(one.required("made").asText()),
                one.hasNonNull("expires") ? Instant.parse(one.get("expires").asText()) : null,
                one.required("revoked").asBoolean(true),
                one.path("members").asBoolean(),
                one.path("line").asText(),
                earlier,
                one.path("replaced").asBoolean());
        if (!issued.hash().matches("[0-9a-f]{64}")) {
          throw new IOException("a sha256 does not have 64 hexadecimal digits");
        }
        all.put(issued.id(), issued);
      }
      return new Register(
          port,
          List.copyOf(addresses),
          root.path("moved").asBoolean(),
          Collections.unmodifiableMap(all));
    } catch (IllegalArgumentException | DateTimeException | ConfigException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
