package org.estafette.actor.manage;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.japi.function.Function;
import akka.stream.Materializer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes requests on to the management's endpoints, the dashboard's files or Akka Management's
 * routes, after authorization.
 *
 * @param files answers GET requests that match no endpoint; returns null if there is no such file
 */
record RequestRouter(
    RequestAuthorizer authorizer,
    List<HttpOperation> endpoints,
    Function<AuthorizedRequest, @Nullable HttpResponse> files,
    Function<HttpRequest, CompletionStage<HttpResponse>> akka,
    Materializer materializer) {
  private static final Logger LOG = LoggerFactory.getLogger(RequestRouter.class);
  private static final List<HttpHeader> SECURITY_HEADERS =
      List.of(
          RawHeader.create("X-Content-Type-Options", "nosniff"),
          RawHeader.create("X-Frame-Options", "DENY"),
          RawHeader.create("Referrer-Policy", "no-referrer"),
          RawHeader.create(
              "Content-Security-Policy",
              "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none';"
                  + " form-action 'none'"));

  CompletionStage<HttpResponse> answer(HttpRequest request) {
    CompletionStage<HttpResponse> answer;
    try {
      HttpResponse refusal = authorizer.refusal(request);
      answer =
          refusal != null
              ? RequestBody.discarded(request, materializer).thenApply(gone -> refusal)
              : RequestBody.received(request, materializer).thenCompose(this::routeReceived);
    } catch (Exception e) {
      answer = CompletableFuture.failedFuture(e);
    }
    return answer
        .exceptionally(failure -> problem(request, failure))
        .thenApply(r -> r.addHeaders(SECURITY_HEADERS));
  }

  private CompletionStage<HttpResponse> routeReceived(HttpRequest request) {
    try {
      return route(new AuthorizedRequest(request, authorizer.user(), List.of()));
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletionStage<HttpResponse> route(AuthorizedRequest call) throws Exception {
    String path = call.path();
    String method = call.request().method().value();
    String effectiveMethod = method.equals("HEAD") ? "GET" : method;
    Set<String> allowed = new TreeSet<>();
    for (HttpOperation e : endpoints) {
      Optional<List<String>> parts = e.parts(path);
      if (parts.isPresent()) {
        if (e.method().equals(effectiveMethod)) {
          return e.handler().answer(call.with(parts.get()));
        }
        allowed.add(e.method());
      }
    }
    if (!allowed.isEmpty()) {
      return CompletableFuture.completedFuture(
          Problem.methodNotAllowed(method, String.join(", ", allowed), path));
    }
    if (effectiveMethod.equals("GET")) {
      HttpResponse file = files.apply(call);
      if (file != null) {
        return CompletableFuture.completedFuture(file);
      }
    }
    if (!AkkaRoutes.described(effectiveMethod, path)) {
      return CompletableFuture.completedFuture(AkkaRoutes.refusal(method, path));
    }
    return akka.apply(call.request()).thenCompose(r -> AkkaRoutes.asProblem(r, path, materializer));
  }

  private static HttpResponse problem(HttpRequest request, Throwable failure) {
    String path = request.getUri().path();
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof ProblemException p) {
      return Problem.of(p.status(), String.valueOf(p.getMessage()), path);
    }
    if (cause instanceof TimeoutException) {
      return Problem.of(504, "still in progress; GET /estafette/run will show the result", path);
    }
    LOG.error("{} {} failed", request.method().value(), path, cause);
    return Problem.of(500, cause + " (see the node's log for details)", path);
  }
}
