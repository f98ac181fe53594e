package org.estafette.actor.manage;

import akka.http.javadsl.model.HttpResponse;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunState;
import org.estafette.training.text.Json;

/** The commands to a run. They are refused unless {@code management.writes} is on. */
record ControlEndpoints(ManagedNode.Run run, boolean writes) {
  /** Writing a checkpoint of a large model takes time; after this timeout the answer says so. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final String KEYS = "an object of keys, {\"checkpoint.every\": \"30s\"}";
  private static final String FAULT =
      "a fault, {\"kind\": \"kill\", \"who\": \"worker-0\"}, or {\"plan\": \"lossy\"}";

  private record Done(String detail, RunState state) {}

  static List<HttpOperation> of(ManagedNode.Run run, boolean writes) {
    ControlEndpoints c = new ControlEndpoints(run, writes);
    RunControl control = run.control();
    return List.of(
        c.run("pause", call -> control.pause(call.by())),
        c.run("resume", call -> control.resume(call.by())),
        c.run("checkpoint", call -> control.checkpoint(call.by())),
        c.run("stop", call -> control.stop(call.by())),
        c.post(
            "/estafette/workers/{worker}/release",
            call -> control.release(call.parts().getFirst(), call.by())),
        c.post("/estafette/run/config", c::change),
        c.post("/estafette/faults", c::fault));
  }

  private HttpOperation run(
      String name, Function<AuthorizedRequest, CompletionStage<Reply>> handler) {
    return post("/estafette/run/" + name, handler);
  }

  private HttpOperation post(
      String path, Function<AuthorizedRequest, CompletionStage<Reply>> handler) {
    return HttpOperation.post(
        path,
        call -> {
          if (!writes) {
            return CompletableFuture.completedFuture(refused(call));
          }
          return handler
              .apply(call)
              .toCompletableFuture()
              .copy()
              .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              .thenApply(outcome -> answer(call, outcome));
        });
  }

  private static HttpResponse refused(AuthorizedRequest call) {
    return Problem.of(
        Problem.WRITES_OFF,
        "Writes are off",
        403,
        "estafette.management.writes = false (expected true for commands); start the run with"
            + " --set management.writes=true",
        call.path());
  }

  private HttpResponse answer(AuthorizedRequest call, Reply outcome) {
    String path = call.path();
    return switch (outcome) {
      case Reply.Done d -> Responses.json(new Done(d.detail(), run.view().status().state()));
      case Reply.Conflict c ->
          Problem.of(
              Problem.CONFLICT, "Not allowed in the run's current state", 409, c.detail(), path);
      case Reply.Unknown u ->
          Problem.of(Problem.UNKNOWN, "Not found in this run", 404, u.detail(), path);
      case Reply.Invalid i -> Problem.of(Problem.INVALID, "Invalid command", 422, i.detail(), path);
      case Reply.Failed f -> Problem.of(500, f.detail(), path);
    };
  }

  private CompletionStage<Reply> change(AuthorizedRequest call) {
    return run.control().change(keys(json(call, "an object of keys")), call.by());
  }

  private CompletionStage<Reply> fault(AuthorizedRequest call) {
    String body = json(call, "a fault, or the name of a plan");
    object(body, FAULT);
    return run.control().fault(body, call.by());
  }

  private static String json(AuthorizedRequest call, String expected) {
    String type = call.request().entity().getContentType().mediaType().toString();
    if (!type.equals("application/json")) {
      throw new ProblemException(
          415, "Content-Type " + type + " (expected application/json, " + expected + ")");
    }
    return RequestBody.text(call.request());
  }

  /** Nested objects and dotted names are equivalent, as in HOCON. */
  static Map<String, String> keys(String body) {
    Map<String, String> keys = new TreeMap<>();
    flatten("", object(body, KEYS), keys);
    return keys;
  }

  private static JsonNode object(String body, String expected) {
    JsonNode node;
    try {
      node =
          Json.LINES.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(body);
    } catch (JsonProcessingException e) {
      throw new ProblemException(
          400, "the body is not JSON: " + e.getOriginalMessage() + " (expected " + expected + ")");
    }
    if (node == null || !node.isObject() || node.isEmpty()) {
      throw new ProblemException(
          400,
          Texts.format(
              "the body is not %s (expected %s)", expected.replaceFirst(", \\{.*", ""), expected));
    }
    return node;
  }

  private static void flatten(String prefix, JsonNode node, Map<String, String> keys) {
    if (node.isObject() && !node.isEmpty()) {
      node.properties()
          .forEach(e ->
              flatten(
                  prefix.isEmpty() ? e.getKey() : prefix + "." + e.getKey(), e.getValue(), keys));
    } else {
      // JSON is valid HOCON, so strings keep their quotes.
      keys.put(prefix, node.toString());
    }
  }
}
