package org.estafette.training.invitation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a run's folder keeps of its invitations. */
final class InvitationsTest {
  private static final List<GatewayAddress> HERE = List.of(GatewayAddress.of("127.0.0.1", 9));

  @TempDir Path dir;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  private Invitations open() throws IOException {
    return Invitations.open(dir.resolve("gateway"), () -> now);
  }

  @Test
  void shouldOutliveTheProcessWithoutKeepingTheSecret() throws IOException {
    Invitations first = open();
    first.announce(9, HERE);
    Invitation made = first.issue(HERE, null, "Åsa");
    Invitations second = open();
    assertThat(second.admit(made.secret())).contains(made.id());
    assertThat(second.port()).isEqualTo(9);
    assertThat(second.addresses()).isEqualTo(HERE);
    assertThat(second.all()).extracting(Issued::label).containsExactly("Åsa");
    assertThat(second.issue(HERE, null, "").fingerprint()).isEqualTo(made.fingerprint());
    assertThat(dir.resolve("gateway/invitations.json")).content().doesNotContain(made.secret());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve("gateway"))))
        .isEqualTo("rwx------");
  }

  @Test
  void shouldAdmitNothingButTheSecret() throws IOException {
    Invitations run = open();
    Invitation made = run.issue(HERE, null, "");
    String other = Invitations.inMemory().issue(HERE, null, "").secret();
    for (String wrong : List.of("", other, made.id(), run.all().getFirst().hash())) {
      assertThat(run.admit(wrong)).isEmpty();
    }
  }

  @Test
  void shouldSeeWhatAnotherProcessChangesASecondLater() throws IOException {
    Invitations gateway = open();
    Invitation made = open().issue(HERE, null, "");
    now = now.plusSeconds(1);
    assertThat(gateway.valid(made.id())).isTrue();
    assertThat(open().revoke(made.id())).isTrue();
    assertThat(open().revoke("00000000")).isFalse();
    now = now.plusSeconds(1);
    assertThat(gateway.valid(made.id())).isFalse();
    assertThat(gateway.admit(made.secret())).isEmpty();
  }

  @Test
  void shouldExpire() throws IOException {
    Invitation made = open().issue(HERE, now.plusSeconds(60), "");
    Invitations gateway = open();
    now = now.plusSeconds(59);
    assertThat(gateway.admit(made.secret())).isPresent();
    now = now.plusSeconds(1);
    assertThat(gateway.admit(made.secret())).isEmpty();
    assertThat(gateway.valid(made.id())).isFalse();
  }

  @Test
  void shouldLoseNoneThatAreMadeAtOnce() throws IOException {
    List<Invitations> both = List.of(open(), open());
    IntStream.range(0, 10).parallel().forEach(i -> both.get(i % 2).issue(HERE, null, ""));
    assertThat(open().all()).hasSize(10);
  }

  @Test
  void shouldKeepThemWhileTheFileIsDamagedAndDropThemWithIt() throws IOException {
    Invitations gateway = open();
    String id = gateway.issue(HERE, null, "").id();
    Path file = Files.writeString(dir.resolve("gateway/invitations.json"), "");
    now = now.plusSeconds(1);
    assertThat(gateway.valid(id)).isTrue();
    assertThatThrownBy(this::open).hasMessageContaining("invitations.json is damaged");
    Files.delete(file);
    now = now.plusSeconds(1);
    assertThat(gateway.valid(id)).isFalse();
  }

  @Test
  void shouldRefuseALabelThatCannotBeShown() {
    Invitations run = Invitations.inMemory();
    for (String label : List.of("a\033[2J", "x".repeat(65))) {
      assertThatThrownBy(() -> run.issue(HERE, null, label)).hasMessageContaining("label");
    }
  }
}
