package org.estafette.format.gguf;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.tokenizer.ChatMessage;

/** The {@code llama-server} on the PATH, with one model, on the loopback interface. */
final class LlamaServer implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder()
          .proxy(HttpClient.Builder.NO_PROXY)
          .version(HttpClient.Version.HTTP_1_1)
          .build();
  private final Process process;
  private final int port;

  LlamaServer(Path model) throws IOException, InterruptedException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    List<String> command = new ArrayList<>(List.of("llama-server", "--model", model.toString()));
    command.addAll(List.of("--host", "127.0.0.1", "--port", String.valueOf(port), "--offline"));
    command.addAll(List.of("--threads", "1", "--parallel", "1", "--fit", "off", "--no-warmup"));
    // A cache in f16 would add errors that are not the file's.
    command.addAll(List.of("--flash-attn", "off", "-ctk", "f32", "-ctv", "f32"));
    Path log = Path.of(model + ".log");
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      while (!Files.readString(log, StandardCharsets.ISO_8859_1).contains("is listening on")) {
        assertThat(process.isAlive()).as(() -> "llama-server has ended:\n" + text(log)).isTrue();
        Thread.sleep(20);
      }
    } catch (IOException | InterruptedException e) {
      close();
      throw e;
    }
  }

  private static String text(Path log) {
    try {
      return Files.readString(log, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** The tokens of a prompt, with the BOS token if the model takes one. */
  int[] tokens(String text) throws IOException, InterruptedException {
    JsonNode answer = post("tokenize", Map.of("content", text, "add_special", true));
    return JSON.treeToValue(answer.get("tokens"), int[].class);
  }

  /** A conversation in the file's chat template. */
  String prompt(List<ChatMessage> messages) throws IOException, InterruptedException {
    return post("apply-template", Map.of("messages", messages)).get("prompt").asText();
  }

  /**
   * The log-probability of each token after these.
   *
   * @param printable a token to generate, since the server fails on a part of a character
   */
  double[] logProbabilities(int[] tokens, int vocabulary, int printable)
      throws IOException, InterruptedException {
    JsonNode answer = complete(tokens, printable, 1, vocabulary);
    double[] all = new double[vocabulary];
    Arrays.fill(all, Double.NaN);
    for (JsonNode one : answer.at("/completion_probabilities/0/top_logprobs")) {
      all[one.get("id").asInt()] = one.get("logprob").asDouble();
    }
    return all;
  }

  /** Whether an answer ends when the model generates this token. */
  boolean stopsAt(int token) throws IOException, InterruptedException {
    return complete(new int[] {token}, token, 3, 0).get("stop_type").asText().equals("eos");
  }

  private JsonNode complete(int[] prompt, int forced, int length, int probabilities)
      throws IOException, InterruptedException {
    return post(
        "completion",
        Map.of(
            "prompt",
            prompt,
            "n_predict",
            length,
            "n_probs",
            probabilities,
            "temperature",
            0,
            "cache_prompt",
            false,
            "logit_bias",
            List.of(List.of(forced, 1000))));
  }

  private JsonNode post(String path, Map<String, Object> body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
            .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  @Override
  public void close() {
    http.shutdownNow();
    process.destroyForcibly().onExit().join();
  }
}
