package org.estafette.promise;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.actor.manage.StatusFields;
import org.estafette.cli.Main;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.config.ConfigReader;
import picocli.CommandLine.Model.CommandSpec;

/** What this build offers to scripts, as lines that a later build must still have. */
final class Offered {
  static final Path ROOT = Path.of(System.getProperty("estafette.root", ".."));

  private final Set<String> lines = new TreeSet<>();

  private Offered() {}

  /** The lines of one list of the snapshot. */
  static Set<String> list(String name) throws IOException, ClassNotFoundException {
    Offered found = new Offered();
    switch (name) {
      case "options" -> found.addOptions("estafette ", Main.commandLine().getCommandSpec());
      case "keys" -> found.addKeys("estafette", ConfigReader.reference().getObject("estafette"));
      case "routes" -> found.addRoutes();
      case "fields" -> found.lines.addAll(RecordFields.all());
      case "metrics" -> found.addMetrics();
      case "exit-statuses" ->
          Stream.of(ExitStatus.values()).forEach(s -> found.lines.add(s + " " + s.code()));
      default -> throw new IllegalArgumentException("no list " + name);
    }
    return found.lines;
  }

  private void addOptions(String prefix, CommandSpec command) {
    if (command.usageMessage().hidden()) {
      return;
    }
    command
        .optionsMap()
        .forEach((name, option) -> {
          if (!option.hidden()) {
            lines.add(prefix + name + (option.arity().min() > 0 ? " VALUE" : ""));
          }
        });
    command
        .subcommands()
        .forEach((name, sub) -> addOptions(prefix + name + " ", sub.getCommandSpec()));
  }

  /** An empty section counts as a key, because it takes the options of a user's class. */
  private void addKeys(String path, ConfigValue value) {
    if (value instanceof ConfigObject section && !section.isEmpty()) {
      section.forEach((name, inner) -> addKeys(path + "." + name, inner));
    } else {
      lines.add(path);
    }
  }

  /** {@code MetricsTest} checks that a node serves what this page lists. */
  private void addMetrics() throws IOException {
    Pattern.compile("(?<=`)estafette_[a-z_]+(?=`)")
        .matcher(Files.readString(ROOT.resolve("docs/metrics.md")))
        .results()
        .map(MatchResult::group)
        .forEach(lines::add);
  }

  /** {@code OpenApiTest} checks that a node answers as this description says. */
  private void addRoutes() throws IOException {
    JsonNode api = StatusFields.openApi();
    api.get("paths")
        .forEachEntry((path, methods) ->
            methods.forEachEntry((method, operation) -> {
              String route = method + " " + path;
              addFields(route + " takes ", operation.path("requestBody"), api);
              operation
                  .path("parameters")
                  .forEach(p -> lines.add(route + " ?" + p.path("name").asText()));
              operation
                  .path("responses")
                  .forEachEntry((status, answer) -> {
                    lines.add(route + " " + status);
                    if (status.startsWith("2")) {
                      addFields(route + " gives ", answer, api);
                    }
                  });
            }));
  }

  private void addFields(String path, JsonNode node, JsonNode api) {
    JsonNode schema = node.has("$ref") ? api.at(node.get("$ref").asText().substring(1)) : node;
    schema.path("content").forEach(content -> addFields(path, content.path("schema"), api));
    schema.path("oneOf").forEach(kind -> addFields(path, kind, api));
    schema
        .path("properties")
        .forEachEntry((name, field) -> {
          lines.add(path + "." + name);
          addFields(path + "." + name, field, api);
        });
    for (String inner : Set.of("items", "additionalProperties")) {
      if (schema.path(inner).isObject()) {
        addFields(path + "[]", schema.get(inner), api);
      }
    }
  }
}
