package org.estafette.lab.reproduce;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.estafette.platform.Platform;
import org.estafette.platform.Sha256;
import org.estafette.training.config.ConfigReader;

/**
 * The outcomes of finished runs, each in a file that is named after the run's settings. The name
 * says nothing of the code, so runs with one worker and with several have a folder each: whoever
 * changes how workers learn together deletes only the latter.
 */
final class KeptRuns<O> {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  /** What tuning chooses here does not change what a worker learns alone. */
  private static final String ABOUT_OTHERS =
      "(exchange|local-steps|grace|staleness)\\..*|schedule\\.scaling";

  private final Path folder;

  private final JavaType type;

  private record Kept<T>(T outcome, Map<String, String> settings) {}

  KeptRuns(Path folder, Class<O> outcome) {
    this.type = JSON.getTypeFactory().constructParametricType(Kept.class, outcome);
    this.folder = folder;
  }

  /** Runs that have the same file are the same. */
  Path file(FineTunePlan plan) {
    return file(settings(plan), plan.several());
  }

  Path file(SortedMap<String, String> settings, boolean several) {
    byte[] hash = Sha256.of(settings.toString().getBytes(StandardCharsets.UTF_8));
    return folder
        .resolve(several ? "several" : "alone")
        .resolve(HexFormat.of().formatHex(hash, 0, 10) + ".json");
  }

  /** Without the defaults, so that a release with a new key finds the same files. */
  private static SortedMap<String, String> settings(FineTunePlan plan) {

    SortedMap<String, String> settings = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> entry :
        plan.config().source().getConfig("estafette").entrySet()) {
      String key = entry.getKey();
      boolean idle =
          !plan.several()
              && plan.config().settings().get(key).isTuned()
              && key.matches(ABOUT_OTHERS);
      String value = entry.getValue().render(ConfigRenderOptions.concise());
      if (!idle && !isDefault(key, entry.getValue())) {
        settings.put(key, value);
      }
    }
    settings.put("held-out chats", plan.heldOut() + " with the checksum " + plan.checksum());
    return settings;
  }

  private static boolean isDefault(String key, ConfigValue value) {
    String path = "estafette." + key;
    return ConfigReader.reference().hasPath(path)
        && ConfigReader.reference().getValue(path).equals(value);
  }

  /** Empty if the run has yet to be made. */
  Optional<O> read(Path file) throws IOException {
    try {
      return Files.exists(file)
          ? Optional.of(JSON.<Kept<O>>readValue(file.toFile(), type).outcome())
          : Optional.empty();
    } catch (JacksonException damaged) {
      return Optional.empty();
    }
  }

  void write(Path file, FineTunePlan plan, O outcome) throws IOException {
    write(file, settings(plan), outcome);
  }

  void write(Path file, SortedMap<String, String> settings, O outcome) throws IOException {
    Path part = Files.createTempFile(Files.createDirectories(file.getParent()), "", ".part");
    JSON.writeValue(part.toFile(), new Kept<>(outcome, settings));
    Platform.current().files().replace(part, file);
  }
}
