package org.estafette.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.estafette.cli.client.ManagementClient;
import org.estafette.cli.client.ManagementTarget;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that talks to the management endpoint of a running cluster. */
abstract class ManagementCommand implements Callable<Integer> {
  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "Management endpoint. Default: that of the newest active run below runs/.")
  @Nullable String url;

  @Option(
      names = "--run",
      paramLabel = "DIR",
      description = "Folder of the run, instead of the newest.")
  @Nullable Path run;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "User name. Default: estafette, or the one recorded in the run's folder.")
  @Nullable String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "File with the password. Default: ESTAFETTE_PASSWORD, ESTAFETTE_PASSWORD_FILE, the one in"
              + " the key folder.")
  @Nullable Path passwordFile;

  @Option(
      names = "--keys",
      paramLabel = "DIR",
      description = "The cluster's key folder, for its CA certificate and its password.")
  @Nullable Path keys;

  @Option(names = "--json", description = "Print the answer as JSON.")
  boolean json;

  abstract void run(ManagementClient client) throws InterruptedException;

  @Override
  public Integer call() throws Exception {
    ManagementTarget target =
        ManagementTarget.find(
            new ManagementTarget.Given(url, run, user, passwordFile, keys),
            Path.of(ConfigReader.read(null, Map.of()).output().runFolder()),
            System::getenv);
    try (ManagementClient client = new ManagementClient(target)) {
      run(client);
      return ExitStatus.OK.code();
    }
  }

  /** Prints a response as formatted lines, or unchanged with {@code --json}. */
  <T> void print(
      ManagementClient client, String response, Class<T> type, Function<T, List<String>> format) {
    if (json) {
      System.out.println(response);
    } else {
      format.apply(client.read(response, type)).forEach(System.out::println);
    }
  }

  /** Posts to a path below {@code /estafette/} and prints the outcome. */
  void post(ManagementClient client, String path, String body) throws InterruptedException {
    String response = client.post("/estafette/" + path, body);
    print(client, response, JsonNode.class, r -> List.of("  " + r.path("detail").asText()));
  }

  /**
   * Converts {@code key=value} pairs, with values in HOCON, to a JSON object.
   *
   * @param what the option that precedes them, for messages
   */
  static String toJson(String what, List<String> pairs) {
    Map<String, Object> keys = new TreeMap<>();
    TypedValues.parse(what, pairs).forEach((key, value) -> keys.put(key, value(value)));
    return Json.line(keys);
  }

  private static Object value(String hocon) {
    try {
      return ConfigFactory.parseString("v = " + hocon).getValue("v").unwrapped();
    } catch (com.typesafe.config.ConfigException e) {
      return hocon; // Plain text, as for --set.
    }
  }
}
