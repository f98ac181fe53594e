package org.estafette.training.invitation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.SecretFiles;
import org.jspecify.annotations.Nullable;

/**
 * What a paired machine keeps of its coordinator, in a file for its owner only.
 *
 * @param own with this machine's secret, which it has made itself
 * @param line the one that it was given; null once the coordinator has registered its secret
 * @param replaces its former secret for the same coordinator, until that knows the new one
 * @param lineId by which that line is recognised if it is given again
 * @param earlierLines the ids of the same coordinator's lines that it was given before, used or not
 * @param limits the options by which its owner limits it, with their values
 */
public record Pairing(
    Invitation own,
    @Nullable Invitation line,
    @Nullable Invitation replaces,
    String lineId,
    List<String> earlierLines,
    Map<String, String> limits) {
  private static final JsonMapper JSON = new JsonMapper();

  /** Where this user's is kept. */
  public static Path file() {
    return UserSettings.folder().resolve("pairing.json");
  }

  /**
   * The pairing for a line: the former one if it was made with that line, otherwise a new one. The
   * owner's limits hold for any coordinator.
   */
  public static Pairing with(Invitation line, @Nullable Pairing former) {
    if (former != null && former.lineId.equals(line.id())) {
      return former;
    }
    Invitation replaces = null;
    List<String> earlier = new ArrayList<>();
    if (former != null && former.isWith(line)) {
      // Even with a line left, its secret may be registered: the answer can get lost.
      replaces = former.replaces == null ? former.own : former.replaces;
      earlier.addAll(former.earlierLines);
      earlier.add(former.lineId);
    }
    return new Pairing(
        Invitation.random(line.addresses(), line.fingerprint()),
        line,
        replaces,
        line.id(),
        List.copyOf(earlier),
        former == null ? Map.of() : former.limits);
  }

  /** Whether that invitation is of the same coordinator. */
  public boolean isWith(Invitation other) {
    return Arrays.equals(own.fingerprint(), other.fingerprint());
  }

  /** What this machine shows the coordinator now. */
  public Invitation shown() {
    return line != null ? line : own;
  }

  /** A copy in which these limits replace those of the same name. */
  public Pairing limited(Map<String, String> given) {
    Map<String, String> all = new TreeMap<>(limits);
    all.putAll(given);
    return new Pairing(own, line, replaces, lineId, earlierLines, all);
  }

  /** A copy after the coordinator has admitted this machine at that address. */
  public Pairing confirmedAt(GatewayAddress address) {
    return new Pairing(own.preferring(address), null, null, lineId, earlierLines, limits);
  }

  /** Empty without the file. A damaged one is a {@link ConfigException} that does not quote it. */
  public static Optional<Pairing> read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    byte[] content = Files.readAllBytes(file);
    try {
      JsonNode root = JSON.readTree(UnicodeText.of(content));
      Map<String, String> limits = new TreeMap<>();
      root.path("limits").properties().forEach(e -> limits.put(e.getKey(), e.getValue().asText()));
      List<String> earlier = new ArrayList<>();
      root.path("earlierLines").forEach(id -> earlier.add(id.asText()));
      return Optional.of(
          new Pairing(
              Invitation.parse(root.required("invitation").asText()),
              optional(root, "line"),
              optional(root, "replaces"),
              root.required("lineId").asText(),
              List.copyOf(earlier),
              limits));
    } catch (IOException | IllegalArgumentException | ConfigException e) {
      throw new ConfigException(
          file
              + " is damaged (expected the JSON that `estafette node --stay` writes); delete it,"
              + " and pair this machine again with an invitation from `estafette machines invite`");
    }
  }

  private static @Nullable Invitation optional(JsonNode root, String name) {
    return root.hasNonNull(name) ? Invitation.parse(root.get(name).asText()) : null;
  }

  public void write(Path file) throws IOException {
    ObjectNode root = JSON.createObjectNode().put("invitation", own.text()).put("lineId", lineId);
    if (line != null) {
      root.put("line", line.text());
    }
    if (replaces != null) {
      root.put("replaces", replaces.text());
    }
    if (!earlierLines.isEmpty()) {
      earlierLines.forEach(root.putArray("earlierLines")::add);
    }
    limits.forEach(root.putObject("limits")::put);
    try {
      Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
      SecretFiles.replace(file, root.toPrettyString() + "\n");
    } catch (IOException e) {
      throw UserSettings.unusable(file, e);
    }
  }
}
