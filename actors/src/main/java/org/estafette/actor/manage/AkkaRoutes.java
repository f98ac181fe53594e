package org.estafette.actor.manage;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.server.Route;
import akka.japi.function.Function;
import akka.management.javadsl.AkkaManagement;
import akka.stream.Materializer;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The routes of Akka Management that {@code openapi.json} describes. All others are blocked: some
 * shut down the whole cluster or add members, and later releases of Akka may bring more.
 */
final class AkkaRoutes {
  private static final long TIMEOUT_MILLIS = 5000;
  private static final Set<String> READ =
      Set.of("/ready", "/alive", "/cluster/members", "/cluster/domain-events");
  private static final String MEMBER = "/cluster/members/";
  private static final Set<String> MEMBER_METHODS = Set.of("DELETE", "GET", "PUT");

  private AkkaRoutes() {}

  /**
   * @param writes whether members may be told to leave, or be downed
   */
  static Function<HttpRequest, CompletionStage<HttpResponse>> of(
      ActorSystem<?> system, boolean writes) {
    Route akka = AkkaManagement.get(system).getRoutes(settings -> settings.withReadOnly(!writes));
    return (writes ? new MemberCommands(system.classicSystem()).route().orElse(akka) : akka)
        .function(system);
  }

  private static boolean member(String path) {
    return path.matches(MEMBER + "(akka://)?[^/]+");
  }

  /** Whether the path is that of this member. Akka must find no member that this does not. */
  static boolean names(String path, Address member) {
    String decoded = URLDecoder.decode(path, StandardCharsets.UTF_8);
    return decoded.equals(MEMBER + member) || decoded.equals(MEMBER + member.hostPort());
  }

  static boolean described(String method, String path) {
    return READ.contains(path)
        ? method.equals("GET")
        : member(path) && MEMBER_METHODS.contains(method);
  }

  static HttpResponse refusal(String method, String path) {
    if (!READ.contains(path) && !member(path)) {
      return Problem.of(404, unknown(path), path);
    }
    return Problem.methodNotAllowed(method, member(path) ? "DELETE, GET, PUT" : "GET", path);
  }

  /** Converts Akka Management's errors, plain text or its own JSON, to problem documents. */
  static CompletionStage<HttpResponse> asProblem(
      HttpResponse response, String path, Materializer materializer) {
    int status = response.status().intValue();
    if (status < 400 || status == 409) { // A conflict is a problem of MemberCommands already.
      return CompletableFuture.completedFuture(response);
    }
    return response
        .entity()
        .toStrict(TIMEOUT_MILLIS, materializer)
        .thenApply(entity -> {
          String text = entity.getData().decodeString(StandardCharsets.UTF_8).strip();
          HttpResponse problem =
              path.equals("/ready") || path.equals("/alive")
                  ? notReady(text, path)
                  : Problem.of(status, detail(status, text, path), path);
          return response.getHeader("Allow").map(problem::addHeader).orElse(problem);
        });
  }

  /** Akka answers 500, but load balancers expect 503. */
  private static HttpResponse notReady(String text, String path) {
    return Problem.of(
        Problem.NOT_READY,
        "Not ready",
        503,
        (text.isEmpty() ? "a check failed" : text) + "; GET /estafette/health says why",
        path);
  }

  private static String unknown(String path) {
    return path + " is unknown; GET /estafette/openapi.json lists all endpoints";
  }

  private static String detail(int status, String text, String path) {
    if (status == 404) {
      return unknown(path);
    }
    return text.isEmpty() ? "refused by the cluster's management" : text;
  }
}
