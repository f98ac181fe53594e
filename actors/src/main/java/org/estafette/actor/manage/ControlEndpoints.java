package org.estafette.actor.manage;

import akka.http.javadsl.model.HttpResponse;
import akka.http.scaladsl.model.EntityStreamSizeException;
import akka.stream.Materializer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunState;
import org.estafette.training.text.Json;

/** The commands to a run. They are refused unless {@code management.writes} is on. */
final class ControlEndpoints {
  /** Writing a checkpoint of a large model takes time; after this timeout the answer says so. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final int MAX_BYTES = 64 * 1024;
  private static final String KEYS = "an object of keys, {\"checkpoint.every\": \"30s\"}";
  private static final String FAULT =
      "a fault, {\"kind\": \"kill\", \"who\": \"worker-0\"}, or {\"plan\": \"lossy\"}";

  private final ManagedNode.Run run;
  private final boolean writes;
  private final Materializer materializer;

  /** What was done, and the run's new state. */
  private record Done(String detail, RunState state) {}

  private ControlEndpoints(ManagedNode.Run run, boolean writes, Materializer materializer) {
    this.run = run;
    this.writes = writes;
    this.materializer = materializer;
  }

  static List<HttpOperation> of(ManagedNode.Run run, boolean writes, Materializer materializer) {
    ControlEndpoints c = new ControlEndpoints(run, writes, materializer);
    RunControl control = run.control();
    return List.of(
        c.run("pause", call -> control.pause(call.by())),
        c.run("resume", call -> control.resume(call.by())),
        c.run("checkpoint", call -> control.checkpoint(call.by())),
        c.run("stop", call -> control.stop(call.by())),
        c.command(
            "/estafette/workers/{worker}/release",
            call -> control.release(call.parts().getFirst(), call.by())),
        c.post("/estafette/run/config", c::change),
        c.post("/estafette/faults", c::fault));
  }

  private HttpOperation run(
      String name, Function<AuthorizedRequest, CompletionStage<Reply>> handler) {
    return command("/estafette/run/" + name, handler);
  }

  /** A command without a body. */
  private HttpOperation command(
      String path, Function<AuthorizedRequest, CompletionStage<Reply>> handler) {
    return post(
        path,
        call -> {
          call.request().discardEntityBytes(materializer);
          return handler.apply(call);
        });
  }

  /**
   * @param handler handles the request; it must read or discard the body
   */
  private HttpOperation post(
      String path, Function<AuthorizedRequest, CompletionStage<Reply>> handler) {
    return HttpOperation.post(
        path,
        call -> {
          if (!writes) {
            call.request().discardEntityBytes(materializer);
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
    return body(call, "an object of keys")
        .thenApply(ControlEndpoints::keys)
        .thenCompose(keys -> run.control().change(keys, call.by()));
  }

  private CompletionStage<Reply> fault(AuthorizedRequest call) {
    return body(call, "a fault, or the name of a plan")
        .thenCompose(body -> {
          object(body, FAULT);
          return run.control().fault(body, call.by());
        });
  }

  /** Reads the request's JSON body. */
  private CompletionStage<String> body(AuthorizedRequest call, String expected) {
    String type = call.request().entity().getContentType().mediaType().toString();
    if (!type.equals("application/json")) {
      call.request().discardEntityBytes(materializer);
      throw new ProblemException(
          415, "Content-Type " + type + " (expected application/json, " + expected + ")");
    }
    return call.request()
        .entity()
        .withSizeLimit(MAX_BYTES)
        .toStrict(TIMEOUT.toMillis(), materializer)
        .handle((entity, failure) -> {
          if (failure != null) {
            throw bodyFailure(failure);
          }
          return entity.getData().decodeString(StandardCharsets.UTF_8);
        });
  }

  private static ProblemException bodyFailure(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof EntityStreamSizeException) {
        return new ProblemException(
            413, "the body is too large (expected at most " + MAX_BYTES + " bytes)");
      }
      if (t instanceof TimeoutException) {
        return new ProblemException(
            408, "the body did not arrive within " + TIMEOUT.toSeconds() + " s");
      }
    }
    return new ProblemException(400, "the body cannot be read: " + failure.getMessage());
  }

  /** Nested objects and dotted names are equivalent, as in HOCON. */
  static Map<String, String> keys(String body) {
    Map<String, String> keys = new TreeMap<>();
    flatten("", object(body, KEYS), keys);
    return keys;
  }

  /**
   * @param expected description of a valid body, for messages
   */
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
          "the body is not "
              + expected.replaceFirst(", \\{.*", "")
              + " (expected "
              + expected
              + ")");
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
