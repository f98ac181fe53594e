package org.estafette.training.invitation;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.estafette.training.security.KeyFolderGenerator;
import org.estafette.training.security.SecretFiles;

/** A member's keys as a gateway sends them: refused in plain text, or a folder of known files. */
public final class NodeKeysFuzz {
  private static final Set<String> NAMES =
      Set.of("ca.crt", "tls.crt", "tls.key", "channel.key", "cluster-only");

  private NodeKeysFuzz() {}

  /** The answer to the call. */
  public static void fuzzerTestOneInput(byte[] data) throws IOException {
    NodeKeys keys;
    try {
      keys = NodeKeys.unpack(data);
    } catch (IOException e) {
      // The name of a certificate's issuer is no secret, and Java writes its odd parts in hex.
      String message = e.getMessage().replaceAll("=#[0-9a-f]+", "");
      if (message.matches("(?s).*([A-Za-z0-9+]{40}|[\\p{Cc}&&[^\\n]]).*")) {
        throw new IllegalStateException("the refusal quotes the keys", e);
      }
      return;
    }
    try (keys) {
      if (Files.exists(keys.folder().getParent())) {
        throw new IllegalStateException("the keys were left on the disk");
      }
    }
    checkNames(new JsonMapper().readValue(data, new TypeReference<Map<String, String>>() {}));
  }

  /** Writes the files once more, as those that passed through the disk are gone. */
  private static void checkNames(Map<String, String> accepted) throws IOException {
    Path folder = Files.createTempDirectory("estafette-fuzz");
    try {
      KeyFolderGenerator.writeInvited(folder.resolve("keys"), accepted);
      try (Stream<Path> files = Files.walk(folder)) {
        if (!files
            .filter(Files::isRegularFile)
            .allMatch(f -> NAMES.contains(f.toFile().getName()))) {
          throw new IllegalStateException("another file was written");
        }
      }
    } finally {
      SecretFiles.delete(folder);
    }
  }

  /** Real keys, and the same with a name that leads out of the folder. */
  public static List<byte[]> seeds() {
    try {
      Path folder = Files.createTempDirectory("estafette-fuzz");
      KeyFolderGenerator.createForCluster(folder.resolve("keys"));
      Map<String, String> files = KeyFolderGenerator.forInvited(folder.resolve("keys"), "0123abcd");
      SecretFiles.delete(folder);
      String json = new JsonMapper().writeValueAsString(files);
      return Stream.of(json, json.replace("{", "{\"../x\":\"x\","), "{\"tls.key\":null}")
          .map(text -> text.getBytes(StandardCharsets.UTF_8))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
