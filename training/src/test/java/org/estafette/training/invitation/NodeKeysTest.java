package org.estafette.training.invitation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.KeyFolderGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys that a gateway gives to a new member. */
final class NodeKeysTest {
  @TempDir Path dir;
  private Path keys = Path.of("");

  @BeforeEach
  void create() throws IOException {
    keys = dir.resolve("keys");
    KeyFolderGenerator.create(keys, List.of(), 90, false);
  }

  private static SecuritySection in(Path folder) {
    return new SecuritySection(folder.toString(), false);
  }

  @Test
  void shouldGiveWhatAMemberNeedsAndNoMore() throws IOException {
    KeyFolder own = KeyFolder.open(keys);
    byte[] issued = NodeKeys.issue(in(keys), "0123abcd");
    assertThat(new String(issued, UTF_8))
        .doesNotContain(own.managementPassword())
        .doesNotContain(Files.readAllLines(keys.resolve("ca/ca.key")).get(2))
        .doesNotContain(Files.readAllLines(keys.resolve("tls.key")).get(2));
    Path folder;
    try (NodeKeys unpacked = NodeKeys.unpack(issued)) {
      folder = unpacked.folder();
      assertThat(folder.getParent()).as("what a killed member would leave").doesNotExist();
      KeyFolder node = KeyFolder.open(folder);
      assertThat(node.warnings()).isEmpty();
      assertThat(node.channelKey()).isEqualTo(own.channelKey());
      assertThat(node.certificate().subject()).endsWith("invitation 0123abcd");
      assertThat(KeyFolder.forManagement(in(folder))).isEmpty();
    }
    assertThat(folder.getParent()).doesNotExist();
    assertThatThrownBy(() -> KeyFolder.open(folder)).isInstanceOf(ConfigException.class);
  }

  @Test
  void shouldSayThatTheAuthorityIsElsewhere() throws IOException {
    KeyFolderGenerator.add(keys, dir.resolve("b"), List.of("b"), 90, false);
    assertThatThrownBy(() -> NodeKeys.issue(in(dir.resolve("b")), "0123abcd"))
        .hasMessageContaining("lack the authority's key")
        .hasMessageNotContaining(dir.toString());
  }

  @Test
  void shouldRefuseAnAnswerWithoutKeys() {
    for (String answer : List.of("", "null", "[]", "{}", "{\"tls.key\": null}")) {
      assertThatThrownBy(() -> NodeKeys.unpack(answer.getBytes(UTF_8)))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldNotOpenTheManagementBecauseAPasswordIsLost() throws IOException {
    Files.delete(keys.resolve("management.password"));
    assertThatThrownBy(() -> KeyFolder.forManagement(in(keys)))
        .hasMessageContaining("management.password is missing");
  }
}
