package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.estafette.actor.protocol.ProtocolVersion;
import org.junit.jupiter.api.Test;

/** Everything that names Estafette's version agrees with the root POM. */
class VersionTest {
  @Test
  void theBuildShouldKnowItsVersion() throws IOException {
    assertThat(ProtocolVersion.RELEASE).isEqualTo(version());
  }

  @Test
  void theChangelogAndTheExamplesShouldNameTheVersion() throws IOException {
    expectVersion("CHANGELOG.md", "(?m)^## (\\S+)");
    expectVersion("docs/library.md", "estafette-actors:([^`]+)");
    expectVersion("docs/examples/library/pom.xml", "<estafette.version>([^<]+)");
  }

  @Test
  void theLibrarysPageShouldNameTheVersionOfAkka() throws IOException {
    assertThat(first("docs/library.md", "Akka ([0-9.]*[0-9])"))
        .isEqualTo(first("pom.xml", "<akka.version>([^<]+)"));
    assertThat(first("docs/library.md", "Akka HTTP ([0-9.]*[0-9])"))
        .isEqualTo(first("pom.xml", "<akka.http.version>([^<]+)"));
  }

  private static void expectVersion(String file, String pattern) throws IOException {
    assertThat(first(file, pattern)).as(file).isEqualTo(version());
  }

  private static String version() throws IOException {
    return first("pom.xml", "<revision>([^<]+)");
  }

  private static String first(String file, String pattern) throws IOException {
    String text = Files.readString(InProcessCli.ROOT.resolve(file));
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group(1);
  }
}
