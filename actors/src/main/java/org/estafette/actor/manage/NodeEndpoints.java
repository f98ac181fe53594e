package org.estafette.actor.manage;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.commons.io.function.Uncheck;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.NodeHealth;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints of every node. On a node without the run's actor, the run's endpoints point to the
 * node that has it.
 */
final class NodeEndpoints {
  private static final List<String> RUN_ROUTES =
      List.of(
          "run",
          "workers",
          "topology",
          "history",
          "events",
          "config",
          "settings",
          "previous",
          "faults");
  private static final List<String> COMMANDS =
      List.of(
          "run/pause",
          "run/resume",
          "run/checkpoint",
          "run/stop",
          "run/config",
          "workers/{worker}/release",
          "faults");

  private NodeEndpoints() {}

  private record Health(boolean ready, List<NodeHealth.Check> checks) {}

  static List<HttpOperation> of(ManagedNode managed, PrometheusExport scrape) {
    return List.of(
        HttpOperation.get("/", call -> Responses.redirect("/estafette/")),
        HttpOperation.get("/estafette", call -> Responses.redirect("/estafette/")),
        HttpOperation.get("/metrics", scrape::answer),
        HttpOperation.get("/estafette/health", call -> health(managed.health())),
        HttpOperation.get("/estafette/openapi.json", call -> openApi()));
  }

  private static HttpResponse health(NodeHealth health) {
    List<NodeHealth.Check> checks = health.checks();
    return Responses.json(new Health(checks.stream().allMatch(NodeHealth.Check::ok), checks));
  }

  private static HttpResponse openApi() {
    byte[] api = Uncheck.get(() -> Json.PRETTY.writeValueAsBytes(StatusFields.openApi()));
    return Responses.bytes(ContentTypes.APPLICATION_JSON, api);
  }

  /** The run's endpoints on a node without the run's actor; they name the node that has it. */
  static List<HttpOperation> elsewhere(ManagedNode managed) {
    List<HttpOperation> all = new ArrayList<>();
    RUN_ROUTES.forEach(
        p -> all.add(HttpOperation.get("/estafette/" + p, call -> notHere(managed, call))));
    COMMANDS.forEach(c ->
        all.add(
            HttpOperation.post(
                "/estafette/" + c,
                call -> CompletableFuture.completedFuture(notHere(managed, call)))));
    return all;
  }

  /** Redirects to the dashboard of the node with the run's actor. */
  static HttpResponse dashboardElsewhere(ManagedNode managed, AuthorizedRequest call) {
    ManagedNode.Elsewhere e = managed.elsewhere().get();
    return e == null || !e.reachable()
        ? notHere(managed, call)
        : Responses.redirect(e.url() + DashboardFiles.PREFIX);
  }

  private static HttpResponse notHere(ManagedNode managed, AuthorizedRequest call) {
    ManagedNode.@Nullable Elsewhere e = managed.elsewhere().get();
    @Nullable String url = e != null && e.reachable() ? e.url() : null;
    return new Problem(Problem.NOT_HERE, "The run is elsewhere", 404, where(e), call.path(), url)
        .response();
  }

  private static String where(ManagedNode.@Nullable Elsewhere e) {
    if (e == null) {
      return "this node has workers only, and does not know which node has the run";
    }
    if (e.reachable()) {
      return "this node has workers only; ask " + e.url() + ", the management of the run's node";
    }
    int port = URI.create(e.url()).getPort();
    return Texts.format(
        "this node has workers only; the run is on %s, whose management is bound to loopback only:"
            + " ask %s there, or from here after `ssh -L %s:127.0.0.1:%s %s`",
        e.host(), e.url(), port, port, e.host());
  }
}
