package org.estafette;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.platform.Libraries;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ThirdPartyTest {
  private static final Path ROOT = Path.of(System.getProperty("estafette.root"));

  @Test
  void theListShouldNameWhatTheLibrariesOfEachPlatformBringAlong() throws IOException {
    String list = Files.readString(ROOT.resolve("THIRD-PARTY.txt"));
    for (Platform platform : Platform.RELEASED) {
      for (Libraries.Bundled library : Libraries.Bundled.values()) {
        List<String> resources = platform.libraries().resources(library);
        for (String resource : resources.subList(0, resources.size() - 1)) {
          assertThat(list).as(platform.id()).contains(resource.replaceAll(".*/|\\.so\\..*", ""));
        }
      }
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
  void theListShouldNameEveryLibraryOnTheRuntimeClassPath() throws IOException {
    // Maven writes it before the tests run.
    String expected = ThirdParty.text(ROOT.resolve("lab/target/shipped.classpath"));
    assertThat(expected)
        .contains("org.scala-lang:scala-library:", "    libgomp of GCC", "at.yawk.lz4:lz4-java:")
        .doesNotContain("org.lz4:", "junit");
    assertThat(ROOT.resolve("THIRD-PARTY.txt")).as("run dev/docs").content().isEqualTo(expected);
  }

  @Test
  void everyLibraryShouldHaveTheTextOfItsLicence() throws IOException {
    String list = Files.readString(ROOT.resolve("THIRD-PARTY.txt"));
    Set<String> texts = LicenceTexts.in(ROOT.resolve("licenses"));
    assertThat(new LicenceTexts(texts).missing(list))
        .as("libraries whose licence file must be copied from their source into licenses/")
        .isEmpty();
    for (String text :
        List.of("paranamer", "bitshuffle", "libomp", "EPL-1.0", "GCC-exception-3.1")) {
      Set<String> others = new HashSet<>(texts);
      others.remove(text);
      assertThat(new LicenceTexts(others).missing(list)).as("without " + text).isNotEmpty();
    }
  }

  @Test
  void theRustCratesShouldBeThoseOfTheShippedTokenizers() throws IOException {
    String title = Files.readAllLines(ROOT.resolve("licenses/rust-crates.txt")).getFirst();
    assertThat(ROOT.resolve("THIRD-PARTY.txt"))
        .as("another version of the tokenizers has other crates, so renew their list")
        .content()
        .contains(title.substring(title.lastIndexOf(' ') + 1) + " ");
  }

  @Test
  void aNativeLibraryThatNobodyHasLookedAtShouldBeAnError(@TempDir Path dir) throws IOException {
    Path jar = dir.resolve("new.jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new ZipEntry("org/example/linux-x86_64/libmystery.so.2"));
    }
    assertThatThrownBy(() -> ThirdParty.inside(jar)).hasMessageContaining("libmystery.so.2");
  }
}
