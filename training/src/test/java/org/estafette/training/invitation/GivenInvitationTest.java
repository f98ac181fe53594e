package org.estafette.training.invitation;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ways in which a node gets its invitation. */
final class GivenInvitationTest {
  private static final Invitation ONE = InvitationTest.to("192.168.1.10");
  private static final String TEXT = ONE.text();
  private static final String MARK = Character.toString(0xFEFF);

  @TempDir Path dir;

  private Optional<Invitation> inFile(byte[] content) throws IOException {
    return GivenInvitation.find("file:" + Files.write(dir.resolve("a.txt"), content), Map.of());
  }

  @Test
  void shouldReadFilesAsPeopleSaveThem() throws IOException {
    String printed =
        "  gateway   192.168.1.10:25443\n  join      estafette node --join "
            + TEXT
            + "\n            keep it secret\n";
    for (byte[] content :
        List.of(
            TEXT.getBytes(UTF_8),
            (MARK + TEXT + "\r\n").getBytes(UTF_8),
            (MARK + TEXT + "\r\n").getBytes(UTF_16LE),
            (TEXT + "\n").getBytes(UTF_16),
            printed.getBytes(UTF_8),
            printed.replaceAll("(.{50})", "$1\r\n").getBytes(UTF_8),
            TEXT.replaceAll("(.{10})", "$1\n").getBytes(UTF_8),
            ("# " + TEXT.substring(0, 50) + "\nESTAFETTE_INVITATION=\"" + TEXT + "\"")
                .getBytes(UTF_8))) {
      assertThat(inFile(content)).contains(ONE);
    }
    assertThat(GivenInvitation.find(dir.resolve("a.txt").toString(), Map.of())).contains(ONE);
  }

  @Test
  void shouldLeaveAddressesAndFilesOfAddressesAlone() throws IOException {
    assertThat(inFile("est1:25520\nest2.example.org:25520\n".getBytes(UTF_8))).isEmpty();
    assertThat(inFile("est1\nWorkstationInRoom12\n".getBytes(UTF_8))).isEmpty();
    assertThat(GivenInvitation.find("file:" + dir.resolve("later"), Map.of())).isEmpty();
    assertThat(GivenInvitation.find("10.0.0.1:25520", Map.of(GivenInvitation.VARIABLE, TEXT)))
        .isEmpty();
  }

  @Test
  void shouldReadTheEnvironmentWithoutTheOption() throws IOException {
    Path file = Files.writeString(dir.resolve("secret"), TEXT);
    for (String value : List.of(TEXT + "\n", "file:" + file)) {
      assertThat(GivenInvitation.find(null, Map.of(GivenInvitation.VARIABLE, value))).contains(ONE);
    }
    assertThat(GivenInvitation.find("", Map.of(GivenInvitation.VARIABLE, ""))).isEmpty();
  }

  @Test
  void shouldSayWhereADamagedOneIs() {
    String cut = TEXT.substring(0, 60);
    assertThatThrownBy(() -> inFile((cut + "\nthanks\n").getBytes(UTF_8)))
        .hasMessageContaining("a.txt: the invitation has 60 characters")
        .hasMessageNotContaining(cut);
    for (String value : List.of(cut, "10.0.0.1:25520")) {
      assertThatThrownBy(() -> GivenInvitation.find(null, Map.of(GivenInvitation.VARIABLE, value)))
          .hasMessageStartingWith("ESTAFETTE_INVITATION: ")
          .hasMessageNotContaining(value);
    }
  }
}
