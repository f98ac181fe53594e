package org.estafette.training.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Releases;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.migration.folder.FolderUpgrade;
import org.estafette.training.record.FolderContents;
import org.estafette.training.record.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FolderFormatTest {
  @TempDir Path dir;

  @Test
  void aNewRunShouldRecordItsFormatAndEveryKey() throws IOException {
    RunConfig config = ConfigReader.read(null, Map.of("seed", "3"));
    RunFolder folder = new RunFolder(dir);
    folder.writeConfig(ConfigWriter.render(config));
    Config written = ConfigFactory.parseFile(folder.config().toFile());

    assertThat(written.getInt("format")).isEqualTo(2);
    assertThat(ConfigReader.reference().entrySet()).allMatch(e -> written.hasPath(e.getKey()));
    assertThat(ConfigReader.recorded(folder.config()).source()).isEqualTo(config.source());
    assertThat(ConfigReader.read(folder.config(), Map.of()).seed()).as("as a file").isEqualTo(3);
  }

  @Test
  void aLaterFormatShouldBeRefusedWhereverItIsRead() throws IOException {
    RunFolder folder = new RunFolder(dir);
    folder.writeConfig("format = 3\nestafette.new-key = 1");

    for (ThrowingCallable reader :
        List.<ThrowingCallable>of(
            () -> ConfigReader.recorded(folder.config()),
            () -> ConfigReader.file(folder.config()),
            () -> FolderContents.load(folder),
            () -> FolderUpgrade.run(folder))) {
      assertThatExceptionOfType(ConfigException.class)
          .isThrownBy(reader)
          .withMessageContaining("config.conf has format 3 (expected at most 2)")
          .withMessageContaining("upgrade Estafette");
    }
    assertThat(dir.toFile().list()).containsExactly("config.conf");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "2.5", "two", "null"})
  void aNumberThatNoReleaseWroteShouldBeRefused(String number) throws IOException {
    Path file = Files.writeString(dir.resolve("config.conf"), "format = " + number);

    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ConfigReader.recorded(file))
        .withMessageContaining("put back the number");
  }

  @Test
  void theSettingsOfAnEarlierRunShouldStartANewOne() {
    Path file = Releases.FOLDER.resolve("ecd038d0c/named/config.conf");

    assertThat(ConfigReader.read(file, Map.of()).exchange().codec().name()).isEqualTo("8-bit");
  }

  @ParameterizedTest
  @CsvSource({
    "exchange.bits, 4, write exchange.codec = 4-bit",
    "exchange.bits, 32, write exchange.codec = none",
    "model.gpt.context, 16, write model.context",
    "simulation.regions.rate, 1, write regions.rate"
  })
  void aUserWhoSetsARemovedKeyShouldBeToldWhatToWrite(String key, String value, String advice)
      throws IOException {
    Path file = Files.writeString(dir.resolve("config.conf"), "estafette." + key + " = " + value);

    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ConfigReader.read(null, Map.of(key, value)))
        .withMessageContainingAll("removed key estafette." + key + " (--set", advice);
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ConfigReader.read(file, Map.of()))
        .withMessageContainingAll("config.conf: 1", advice);
  }
}
