package org.estafette.cli.job;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;
import org.estafette.training.record.RunFolder;
import org.estafette.training.security.SecretFiles;
import org.estafette.training.text.Json;

/**
 * {@code job.json}: the command line of the latest coordinator, with which other tasks compare
 * theirs.
 *
 * @param trained the settings and options that decide what is trained
 * @param own the keys that the task has set for itself, which its successor must not inherit
 */
public record JobLine(Map<String, String> trained, List<String> own) {
  /** {@code options} are those that have no configuration key, by name. */
  public static JobLine of(Settings settings, Map<String, String> options) {
    Map<String, String> trained = new TreeMap<>(options);
    settings
        .all()
        .filter(s -> !TaskSettings.isOwn(s))
        // Lines are compared as they were given, whatever an option such as --batch is turned into.
        .flatMap(s -> s.history().filter(given -> given.source() != Source.RULE).limit(1))
        .forEach(s -> trained.put(s.key(), String.valueOf(s.value().unwrapped())));
    trained.replaceAll((_, value) -> Secrets.areIn(value) ? Secrets.hidden(value) : value);
    return new JobLine(
        trained, settings.all().filter(TaskSettings::isOwn).map(Setting::key).toList());
  }

  public static Path file(RunFolder folder) {
    return folder.path().resolve("job.json");
  }

  /** Empty if no job has coordinated the run. */
  public static Optional<JobLine> read(RunFolder folder) throws IOException {
    try {
      JobLine line = Json.LINES.readValue(Files.readAllBytes(file(folder)), JobLine.class);
      if (line != null && line.trained != null && line.own != null) {
        return Optional.of(line);
      }
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (JsonProcessingException e) {
      // Reported below.
    }
    throw new ConfigException(
        file(folder)
            + " is damaged (expected the JSON that --job writes); delete it, and add --resume");
  }

  /** Only the owner can read the file, since a program's arguments may hold secrets. */
  public void write(RunFolder folder) throws IOException {
    SecretFiles.replace(file(folder), Json.line(this) + "\n");
  }

  /** How this command line differs from the run's; empty if it does not, or no run has begun. */
  public String difference(RunFolder folder) throws IOException {
    SharedFolder.refresh(folder.path());
    if (!Files.exists(folder.config())) {
      return "";
    }
    return read(folder)
        .map(run ->
            Stream.concat(trained.keySet().stream(), run.trained.keySet().stream())
                .distinct()
                .filter(key -> !value(key).equals(run.value(key)))
                .map(key ->
                    key + " is " + value(key) + " here, and " + run.value(key) + " in the run")
                .collect(Collectors.joining("; ")))
        .orElse("the run began without --job");
  }

  private String value(String key) {
    return trained.getOrDefault(key, "not given");
  }
}
