package org.estafette.lab.soak;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.estafette.training.config.section.ManagementSection;

/**
 * Sends requests to the run's management, wherever the server is. During a failover nobody answers,
 * which is not an error here.
 */
final class ManagementProbe implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Path file;
  private final ObjectMapper json = new ObjectMapper();
  private final HttpClient http =
      HttpClient.newBuilder()
          .connectTimeout(Duration.ofSeconds(2))
          .version(HttpClient.Version.HTTP_1_1)
          .build();

  /**
   * Address of the run's management.
   *
   * @param pid process of the server
   * @param token which its management asks for
   */
  record Location(String url, long pid, String token) {}

  ManagementProbe(Path folder) {
    this.file = folder.resolve("management.json");
  }

  Optional<Location> location() {
    try {
      JsonNode node = json.readTree(file.toFile());
      return node.hasNonNull("url") && node.hasNonNull("pid")
          ? Optional.of(
              new Location(
                  node.get("url").asText(),
                  node.get("pid").asLong(),
                  Files.readString(file.resolveSibling(ManagementSection.TOKEN_FILE)).strip()))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // The file is missing, or is being replaced.
    }
  }

  /** The run's status; empty if there is no answer. */
  Optional<JsonNode> status() throws InterruptedException {
    Optional<Location> at = location();
    if (at.isEmpty()) {
      return Optional.empty();
    }
    HttpRequest request = to(at.get(), "/estafette/run").GET().build();
    return send(request).filter(r -> r.statusCode() == 200).map(this::parse);
  }

  /** Sends a command; the result has the answer, or the reason why there is none. */
  Answer post(String path, String body) throws InterruptedException {
    Optional<Location> at = location();
    if (at.isEmpty()) {
      return new Answer(false, "no server at the moment");
    }
    HttpRequest request =
        to(at.get(), path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return send(request)
        .map(r -> new Answer(r.statusCode() / 100 == 2, r.statusCode() + " " + r.body().strip()))
        .orElse(new Answer(false, "no answer at the moment"));
  }

  /** The result of a command; {@code text} has its status and body. */
  record Answer(boolean done, String text) {}

  private static HttpRequest.Builder to(Location at, String path) {
    return HttpRequest.newBuilder(URI.create(at.url() + path))
        .header("Authorization", "Bearer " + at.token())
        .timeout(TIMEOUT);
  }

  private Optional<HttpResponse<String>> send(HttpRequest request) throws InterruptedException {
    try {
      return Optional.of(http.send(request, HttpResponse.BodyHandlers.ofString()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private JsonNode parse(HttpResponse<String> response) {
    try {
      return json.readTree(response.body());
    } catch (JsonProcessingException e) {
      return json.nullNode();
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
