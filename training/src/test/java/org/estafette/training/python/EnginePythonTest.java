package org.estafette.training.python;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.estafette.cache.Cache;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Python, with the metadata of libraries that fail if they are imported. */
final class EnginePythonTest {
  private static final String[] ALL = {
    "torch-2.14.0+cu126", "transformers-" + Pins.version("transformers"), "peft-0.22.0"
  };

  @TempDir Path dir;
  private final Map<String, String> variables = new HashMap<>();

  private Path python(String folder, String... libraries) throws IOException {
    Path site = dir.resolve(folder).resolve("site");
    for (String library : libraries) {
      String[] parts = library.split("-", -1);
      Files.writeString(
          Files.createDirectories(site.resolve(library + ".dist-info")).resolve("METADATA"),
          "Name: " + parts[0] + "\nVersion: " + parts[1] + "\n");
      Files.writeString(site.resolve(parts[0] + ".py"), "raise SystemExit(1)");
    }
    String start = "PATH='" + System.getenv("PATH") + "' PYTHONPATH='" + site + "' exec python3 -S";
    Fakes.script(dir.resolve(folder + "/bin/python3"), start + " \"$@\"");
    return Fakes.script(dir.resolve(folder + "/bin/python"), start + " \"$@\"");
  }

  private Cache cache() {
    return new Cache(dir.resolve("cache"), OptionalLong.empty(), Cache.Disk.REAL);
  }

  private EnginePython.Found find() {
    return EnginePython.find(Platform.current().tools(variables), cache());
  }

  @Test
  void shouldPreferTheActiveEnvironmentAndKeepOurOwnInTheCache() throws IOException {
    Path active = python("active", ALL);
    python("conda", "torch-2.16.0");
    Path launcher = python("launcher", ALL);
    Path own = python("cache/engines/torch-cpu-0123abcd/venv", ALL);
    Files.createFile(dir.resolve("cache/engines/torch-cpu-0123abcd/complete"));
    python("cache/engines/torch-cu132-0123abcd/venv", ALL);
    variables.put("VIRTUAL_ENV", dir.resolve("active").toString());
    variables.put("CONDA_PREFIX", dir.resolve("conda").toString());
    variables.put("ESTAFETTE_LAUNCHER_PYTHON", launcher.toString());
    variables.put("PATH", dir.resolve("active/bin").toString());
    assertThat(find().usable())
        .extracting(Interpreter::path)
        .containsExactly(active, launcher, own);
    cache().clean(_ -> true, _ -> {});
    assertThat(own).exists();
    assertThat(dir.resolve("cache/engines/torch-cu132-0123abcd")).doesNotExist();
  }

  @Test
  void shouldSayWhatEachPythonLacks() throws IOException {
    assertThat(find().whyNone()).contains("there is no Python", "`estafette engine install`");
    python("old", "torch-2.9.1", "transformers-6.0.0");
    variables.put("PATH", dir.resolve("old/bin").toString());
    variables.put("VIRTUAL_ENV", dir.resolve("gone").toString());
    EnginePython.Found found = find();
    assertThat(found.usable()).isEmpty();
    assertThat(found.whyNone())
        .contains(
            "gone/bin/python (VIRTUAL_ENV) does not run",
            "old/bin/python3 (on the PATH) has torch 2.9.1 (expected 2.14 or later), transformers"
                + " 6.0.0 (expected one before 6), no peft");
  }

  @Test
  void aNamedPythonShouldBeTheOnlyOneOrAnError() throws IOException {
    python("active", ALL);
    variables.put("VIRTUAL_ENV", dir.resolve("active").toString());
    Path named = python("named", ALL);
    variables.put(EnginePython.VARIABLE, dir.resolve("named").toString());
    assertThat(find().seen()).extracting(Interpreter::path).containsExactly(named);
    variables.put(EnginePython.VARIABLE, python("lacking", ALL[0], ALL[1]).toString());
    assertThatThrownBy(this::find)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("lacking/bin/python (ESTAFETTE_PYTHON) has no peft");
  }

  @Test
  void aLibraryShouldOfferNothing() {
    assertThat(EnginePython.offer("this machine has a GPU", false)).isFalse();
  }

  @Test
  void anUntestedSeriesOfTransformersShouldComeAfterOurOwn() throws IOException {
    Path newer = python("active", ALL[0], "transformers-5.999.0", ALL[2]);
    Path patched = python("conda", ALL[0], ALL[1] + "9", ALL[2]);
    Path own = python("cache/engines/torch-cpu-0123abcd/venv", ALL);
    Files.createFile(dir.resolve("cache/engines/torch-cpu-0123abcd/complete"));
    variables.put("VIRTUAL_ENV", dir.resolve("active").toString());
    variables.put("CONDA_PREFIX", dir.resolve("conda").toString());
    assertThat(find().usable()).extracting(Interpreter::path).containsExactly(patched, own, newer);
  }
}
