package org.estafette.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.util.List;
import org.estafette.cli.InProcessCli;
import org.junit.jupiter.api.Test;

final class ChildJvmTest {
  @Test
  void aChildShouldInheritTheArchiveAndTheEncodingOfItsOutput() {
    String archive = "-XX:SharedArchiveFile=a.jsa";
    String out = "-Dstdout.encoding=UTF-8";
    String err = "-Dstderr.encoding=UTF-8";
    assertThat(ChildJvm.inherited(List.of("-Destafette.log=a.log", archive, out, err)))
        .containsExactly(archive, out, err);
  }

  @Test
  void aChildShouldGetTheFlagsOfTheLauncher() throws Exception {
    assertThat(Files.readAllLines(InProcessCli.ROOT.resolve("dev/launcher.options")))
        .filteredOn(line -> line.startsWith("-"))
        .isEqualTo(ChildJvm.LAUNCHER_FLAGS);
  }

  @Test
  void theMainClassesOfChildrenShouldExist() throws Exception {
    for (String name : List.of(ChildJvm.MAIN, ChildJvm.TRIAL_MAIN)) {
      assertThat(Class.forName(name).getMethod("main", String[].class).getModifiers())
          .matches(Modifier::isStatic);
    }
  }
}
